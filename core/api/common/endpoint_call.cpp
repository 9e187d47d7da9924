#include "api/common/endpoint_call.hpp"

#include <exception>
#include <memory>
#include <utility>

#include "api/common/api_answers.hpp"

namespace clusterkit::http {
namespace {

struct StateMayBeStale : std::exception {};

// Owns what a Call only refers to.
struct KeptCall {
  Endpoint endpoint;
  Request request;
  std::vector<std::string> path;
  std::string by;
  std::optional<AccessRule> rule;
};

std::shared_ptr<const KeptCall> keepCall(const Endpoint& endpoint, const Call& call) {
  return std::make_shared<const KeptCall>(
      KeptCall{endpoint, call.request, call.path, std::string(call.by), call.rule});
}

bool mayDependOnState(const Call& call, const Error& refusal) {
  const bool writes = call.rule && call.rule->right == AccessRight::Write;
  return writes && refusal.applied == Applied::no &&
         (refusal.code == ErrorCode::notFound || refusal.code == ErrorCode::conflict ||
          refusal.code == ErrorCode::internal);
}

void callAfterBarrier(const Cluster& api, const Endpoint& endpoint, Call& call, MonotonicTime deadline) {
  if (!api.reader.state()->exists()) {  // without a cluster, there is no barrier
    call.stateIsCurrent = true;
    return endpoint(call);
  }
  const auto kept = keepCall(endpoint, call);
  const auto callAgain = [kept](Responder& resumed) {
    Call again{kept->request, kept->path, resumed, kept->by, kept->rule, true};
    kept->endpoint(again);
  };
  api.proposer.readBarrier(
      deadline,
      withAnswer<LogIndex>(call.responder, [callAgain](Responder& to, LogIndex) { to.resume(callAgain); }));
}

}  // namespace

void callEndpoint(const Cluster& api, const Endpoint& endpoint, Call& call, MonotonicTime deadline) {
  try {
    return endpoint(call);
  } catch (const RequestError& refused) {
    if (!call.responder.pending() || !mayDependOnState(call, refused.error())) throw;
  } catch (const StateMayBeStale&) {
    // This is handled below, like a refusal.
  }
  callAfterBarrier(api, endpoint, call, deadline);
}

void requireCurrentState(const Call& call) {
  if (!call.stateIsCurrent) throw StateMayBeStale();
}

Endpoint offloadLargeBodies(const Cluster& api, Endpoint endpoint, std::size_t maxInline) {
  return [&api, inner = std::move(endpoint), maxInline](Call& call) {
    if (call.request.body.size() <= maxInline) return inner(call);
    call.responder.offload([&api, kept = keepCall(inner, call)](Responder& to) {
      Call offloaded{kept->request, kept->path, to, kept->by, kept->rule};
      callEndpoint(api, kept->endpoint, offloaded, clusterDeadline());
    });
  };
}

}  // namespace clusterkit::http
