#include "api/common/state_reads.hpp"

#include "api/common/api_answers.hpp"
#include "http/common/client_headers.hpp"

namespace clusterkit::http {
namespace {

std::string ageMillis(const Cluster& api) {
  const auto age = api.local.contactAge();
  return age ? std::to_string(age->count()) : "unknown";
}

}  // namespace

void answerFromState(const Cluster& api, Call& call, const Query& query,
                     std::function<Response(const ClusterState&)> respond) {
  if (query.choice("consistency", {"linearizable", "local"}) == 0) {
    api.proposer.readBarrier(clusterDeadline(), answerTo<LogIndex>(call.responder, [&api, respond](LogIndex) {
                               return respond(*api.reader.state());
                             }));
    return;
  }
  const auto state = api.reader.state();
  requireCluster(*state);
  Response response = respond(*state);
  response.with(kAgeHeader, ageMillis(api));
  call.responder.respond(std::move(response));
}

void listFromState(const Cluster& api, Call& call, const Query& query,
                   std::function<bool(const ClusterState&)> isLarge,
                   std::function<Response(const ClusterState&)> respond) {
  if (query.choice("consistency", {"linearizable", "local"}) != 0) {
    const auto state = api.reader.state();
    requireCluster(*state);
    return respondWithList(api, call.responder, isLarge(*state),
                           [&api, respond = std::move(respond)](const ClusterState& newest) {
                             Response response = respond(newest);
                             response.with(kAgeHeader, ageMillis(api));
                             return response;
                           });
  }
  Continuation list = [&api, isLarge = std::move(isLarge), respond = std::move(respond)](Responder& to) {
    const bool large = isLarge(*api.reader.state());
    respondWithList(api, to, large, respond);
  };
  api.proposer.readBarrier(
      clusterDeadline(),
      withAnswer<LogIndex>(call.responder,
                           [list = std::move(list)](Responder& to, LogIndex) { to.resume(list); }));
}

void respondWithList(const Cluster& api, Responder& responder, bool large,
                     std::function<Response(const ClusterState&)> respond) {
  if (!large) return responder.respond(respond(*api.reader.state()));
  responder.offload(
      [&api, respond = std::move(respond)](Responder& to) { to.respond(respond(*api.reader.state())); });
}

}  // namespace clusterkit::http
