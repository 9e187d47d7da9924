#include "api/common/state_reads.hpp"

#include "api/common/api_answers.hpp"

namespace clusterkit::http {
namespace {

std::string ageMillis(const NodeView& node) {
  const auto age = node.age();
  return age ? std::to_string(age->count()) : "unknown";
}

}  // namespace

void answerFromState(ClusterApi& api, Call& call, const Query& query,
                     std::function<Response(const ClusterState&)> answer) {
  if (query.choice("consistency", {"linearizable", "local"}) == 0) {
    api.readBarrier(clusterDeadline(), answerTo<LogIndex>(call.responder, [&api, answer](LogIndex) {
                      return answer(*api.state());
                    }));
    return;
  }
  const auto state = api.state();
  requireCluster(*state);
  Response response = answer(*state);
  response.with("X-ClusterKit-Age-Ms", ageMillis(api.node()));
  call.responder.respond(std::move(response));
}

}  // namespace clusterkit::http
