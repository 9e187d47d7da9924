// Changes the rebalance policy of the cluster.
#include <algorithm>

#include "cluster/apply/apply_copies.hpp"
#include "cluster/apply/apply_tracking.hpp"
#include "cluster/model/services.hpp"
#include "cluster/settings/policy_options.hpp"

namespace clusterkit {
namespace {

// Without a policy, each leader's configuration sets the mode. The current or last rebalance shows which it
// was.
HandoffMode presentHandoff(const ClusterState& state) {
  if (state.rebalancePolicy) return state.rebalancePolicy->handoff;
  if (state.rebalance) return state.rebalance->handoff;
  return state.lastRebalance ? state.lastRebalance->rebalance.handoff : HandoffMode::Immediate;
}

std::string checkFields(const SetRebalancePolicy& command) {
  for (const std::uint32_t field : command.only)
    if (field < 1 || field > kPolicyOptions) return "a policy has no field " + std::to_string(field);
  return {};
}

}  // namespace

void setPolicy(ApplyStep& step, RebalancePolicy policy) {
  const HandoffMode before = presentHandoff(step.state);
  policy.version = step.index.value;
  const bool followsAnother = followed(step.state) != policy.follow;
  if (policy.handoff != before) forgetDataHooks(step, policy.handoff);
  step.state.rebalancePolicy = policy;
  if (policy.handoff != before) changeHandoffMode(step, policy.handoff);
  if (followsAnother) {
    step.nodesChanged |= step.state.level >= kDataHookLevel;
    followAnotherService(step);
    mergeFollowedServers(step);
  }
  if (isSafe(step.state) && policy.noWholeOwner == NoWholeOwner::Promote) promoteWhatWaits(step);
}

Outcome applyBody(ApplyStep& step, const SetRebalancePolicy& command) {
  ClusterState& state = step.state;
  const std::uint64_t version = state.rebalancePolicy ? state.rebalancePolicy->version : 0;
  if (command.expectedVersion && *command.expectedVersion != version)
    return refused(OutcomeCode::VersionConflict, "the settings were changed by somebody else", version);
  if (std::string fault = checkFields(command); !fault.empty())
    return refused(OutcomeCode::InvalidArgument, std::move(fault));
  if (!command.only.empty())
    if (auto refusal = whyNoPolicy(state)) return *std::move(refusal);
  const RebalancePolicy next = changedPolicy(state.rebalancePolicy.value_or(RebalancePolicy()), command);
  const auto& follows = command.only;
  const bool chosen =
      std::find(follows.begin(), follows.end(), kFollowOption) != follows.end() && !next.follow.empty();
  if (chosen && findInstances(state, {next.follow}).empty())
    return refused(OutcomeCode::InvalidArgument, "follow: there is no service '" + next.follow + "'");
  if (std::string fault = checkPolicy(next); !fault.empty())
    return refused(OutcomeCode::InvalidArgument, std::move(fault));
  if (state.rebalance && next.handoff != presentHandoff(state)) {
    return refused(OutcomeCode::RebalanceRunning, "handoff cannot change while rebalance " +
                                                      std::to_string(state.rebalance->plan.value) +
                                                      " is under way: wait for its end, or cancel it");
  }
  setPolicy(step, next);
  return {OutcomeCode::Applied, {}, step.index.value, {}};
}

}  // namespace clusterkit
