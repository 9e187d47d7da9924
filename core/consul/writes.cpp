#include "consul/writes.hpp"

#include "consul/wire/errors.hpp"

namespace clusterkit::consul {

facade::WriteOptions optionsFor(const http::Call& call) {
  return {responseDeadline(), std::nullopt, std::string(call.by)};
}

void propose(const facade::Cluster& api, http::Call& call, CommandBody command, Respond respond) {
  facade::WriteOptions options = optionsFor(call);
  api.proposer.propose(std::move(command), std::move(options),
                       http::answerTo<Outcome>(call.responder, std::move(respond)));
}

void proposeLocks(const facade::Cluster& api, http::Call& call, CommandBody command, Respond respond) {
  facade::WriteOptions options = optionsFor(call);
  facade::acquireLocks(api, std::move(command), std::move(options),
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
