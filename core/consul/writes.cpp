#include "consul/writes.hpp"

#include "consul/wire/errors.hpp"

namespace clusterkit::consul {

http::WriteOptions optionsFor(const http::Call& call) {
  return {answerDeadline(), std::nullopt, std::string(call.by)};
}

void propose(http::ClusterApi& api, http::Call& call, CommandBody command, Respond respond) {
  http::WriteOptions options = optionsFor(call);
  api.propose(std::move(command), std::move(options),
              http::answerTo<Outcome>(call.responder, std::move(respond)));
}

void proposeLocks(http::ClusterApi& api, http::Call& call, CommandBody command, Respond respond) {
  http::WriteOptions options = optionsFor(call);
  api.acquireLocks(std::move(command), std::move(options),
                   http::answerTo<Outcome>(call.responder, std::move(respond)));
}

http::Response sayTrue() { return http::jsonResponse("true"); }

void requireApplied(const Outcome& outcome) {
  if (outcome.code == OutcomeCode::InvalidArgument) http::refuseRequest(outcome.message);
  if (!outcome.applied()) fail(outcome.message);
}

http::Response trueOrFalse(const Outcome& outcome) {
  switch (outcome.code) {
    case OutcomeCode::Applied: return sayTrue();
    case OutcomeCode::VersionConflict:
    case OutcomeCode::Locked:
    case OutcomeCode::LockDelayed:
    case OutcomeCode::NotLocked: return http::jsonResponse("false");
    default: throw http::RequestError(http::errorOf(outcome));
  }
}

}  // namespace clusterkit::consul
