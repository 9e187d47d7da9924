// Changes the settings of the running cluster.
#include "cluster/apply/apply_step.hpp"
#include "cluster/settings/cluster_options.hpp"

namespace clusterkit {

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
  step.nodesChanged = true;  // The number of missing copies depends on the replication factor.
  state.topologyIndex = step.index;
  state.facts = std::make_shared<const ClusterFacts>(std::move(facts));
  return {OutcomeCode::Applied, {}, step.index.value, {}};
}

}  // namespace clusterkit
