// Changes the settings of the running cluster.
#include "cluster/apply/apply_step.hpp"
#include "cluster/settings/cluster_options.hpp"

namespace clusterkit {
namespace {

// A hook for one copy refuses a second. Once the factor is 1 again, it would accept those calls, and each
// would close and move its partition.
void cancelSecondCopies(ApplyStep& step) {
  const ClusterState& state = step.state;
  if (state.level < kServerGuardsLevel || state.handoffs.empty() || !usesHooks(state)) return;
  step.spend(state.handoffs.size() / 4);
  for (const auto& entry : state.handoffs)
    if (state.copiesOf(entry.value.partition).whole().size() > 1) return;
  applyBody(step, ControlRebalance{{}, ControlRebalance::Action::Cancel});
}

}  // namespace

// A lower value_quota deletes nothing. What exceeds events.retain and idempotency_retain is dropped by this
// entry and the following ones (apply.cpp). The leader decides who votes and which partitions move.
Outcome applyBody(ApplyStep& step, const SetClusterSettings& command) {
  ClusterState& state = step.state;
  const std::uint64_t version = state.facts->settingsVersion;
  if (command.expectedVersion && *command.expectedVersion != version)
    return refused(OutcomeCode::VersionConflict, "the settings were changed by somebody else", version);
  if (std::string fault = checkChange(command); !fault.empty())
    return refused(OutcomeCode::InvalidArgument, std::move(fault));
  ClusterFacts facts = *state.facts;
  static_cast<ChangeableFacts&>(facts) = changedFacts(facts, command);
  facts.settingsVersion = step.index.value;
  const bool returnsToOneCopy = facts.replicationFactor == 1 && state.facts->replicationFactor > 1;
  step.nodesChanged = true;  // The number of missing copies depends on the replication factor.
  state.topologyIndex = step.index;
  state.facts = std::make_shared<const ClusterFacts>(std::move(facts));
  if (returnsToOneCopy) cancelSecondCopies(step);
  return {OutcomeCode::Applied, {}, step.index.value, {}};
}

}  // namespace clusterkit
