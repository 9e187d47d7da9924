// Creates and ends sessions.
#include "base/units.hpp"
#include "base/utf8.hpp"
#include "cluster/apply/apply_locks.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/model/services.hpp"
#include "cluster/quota/quotas.hpp"

namespace clusterkit {
namespace {

// From this level on, the state records the longest lease, which locks wait for after a restore.
constexpr FeatureLevel kLeaseRecordLevel = 2;

std::string rangeFault(std::string_view what, Duration value, Duration least, Duration most) {
  if (value >= least && value <= most) return {};
  return std::string(what) + " must be " + formatDuration(least) + " to " + formatDuration(most) +
         ", it is " + formatDuration(value);
}

std::string faultOf(const SessionSpec& spec) {
  if (spec.name.size() > kMaxSessionNameBytes || !isUtf8(spec.name))
    return "the name of a session may have 255 bytes of UTF-8";
  if (spec.checks.size() > kMaxSessionChecks) return "a session may depend on 32 checks";
  if (!spec.checks.empty() && spec.node.empty())
    return "checks need the field node, which names the node that has them";
  std::string fault = rangeFault("lock_delay", spec.lockDelay, {}, kMaxLockDelay);
  if (fault.empty() && spec.ttl != Duration{})
    fault = rangeFault("ttl", spec.ttl, kMinSessionTtl, kMaxSessionTtl);
  return fault;
}

// Returns why the session would end at once, or nullopt if none of its checks fails.
std::optional<Outcome> failing(const ClusterState& state, const NodeRecord& node, const SessionSpec& spec) {
  for (const std::string& check : spec.checks) {
    const ServiceCheck* own = findCheck(state, spec.node, check);
    if (own == nullptr && check != kNodeCheck)
      return refused(OutcomeCode::NotFound, "node " + spec.node + " has no check '" + check + "'");
    if (own != nullptr ? own->status == CheckStatus::Critical : !isLive(node.status))
      return refused(OutcomeCode::CheckFails, "check '" + check + "' of node " + spec.node + " fails");
  }
  return std::nullopt;
}

}  // namespace

std::string sessionId(HashSeed seed, LogIndex created) {
  const std::string text = "session " + std::to_string(created.value);
  std::string id = hex64(sipHash(seed, text)) + hex64(sipHash(seed, text + "'"));
  id[12] = id[16] = '8';  // The version and variant of RFC 9562 for a custom UUID.
  for (const std::size_t dash : {20U, 16U, 12U, 8U}) id.insert(dash, 1, '-');
  return id;
}

Outcome applyBody(ApplyStep& step, const CreateSession& command) {
  ClusterState& state = step.state;
  const SessionSpec& spec = command.spec;
  if (std::string fault = faultOf(spec); !fault.empty())
    return refused(OutcomeCode::InvalidArgument, std::move(fault));
  const NodeRecord* node = state.findNode(spec.node);
  if (!spec.node.empty() && !node)
    return refused(OutcomeCode::NotFound, "there is no node '" + spec.node + "'");
  if (auto refusal = node ? failing(state, *node, spec) : std::nullopt) return *std::move(refusal);
  if (state.sessions.size() >= kMaxSessions)
    return refused(OutcomeCode::QuotaExceeded, "a cluster may have 10000 sessions");
  if (auto refusal = beyondQuota(state, sessionQuota(state), 0, sessionWeight(spec)))
    return *std::move(refusal);
  const std::string id = sessionId(step.seed(), step.index);
  put(state.sessions, step.seed(), id, {spec, step.index});
  indexChecks(state, id, spec);
  state.sessionsChangedAt = step.index;
  if (state.level >= kLeaseRecordLevel) state.longestLease = std::max(state.longestLease, spec.lease());
  step.emit(SessionChange{SessionChange::Kind::Created, id, spec.name});
  return {};
}

Outcome applyBody(ApplyStep& step, const EndSession& command) {
  if (!step.state.sessions.find(command.session))
    return refused(OutcomeCode::NotFound, "there is no session " + command.session);
  endSession(step, command.session, command.reason);
  return {};
}

}  // namespace clusterkit
