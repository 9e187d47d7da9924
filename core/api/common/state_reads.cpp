#include "api/common/state_reads.hpp"

#include "api/common/api_answers.hpp"

namespace clusterkit::http {
namespace {

std::string ageMillis(const NodeView& node) {
  const auto age = node.age();
  return age ? std::to_string(age->count()) : "unknown";
}

}  // namespace

void answerFromState(const Cluster& api, Call& call, const Query& query,
                     std::function<Response(const ClusterState&)> answer) {
  if (query.choice("consistency", {"linearizable", "local"}) == 0) {
    api.proposer.readBarrier(clusterDeadline(), answerTo<LogIndex>(call.responder, [&api, answer](LogIndex) {
                               return answer(*api.reader.state());
                             }));
    return;
  }
  const auto state = api.reader.state();
  requireCluster(*state);
  Response response = answer(*state);
  response.with("X-ClusterKit-Age-Ms", ageMillis(api.local.node()));
  call.responder.respond(std::move(response));
}

}  // namespace clusterkit::http
