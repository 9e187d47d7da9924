// An operator changes facts of the running cluster.
#include "cluster/apply/apply_step.hpp"
#include "cluster/settings/cluster_options.hpp"

namespace clusterkit {

// Nothing is thrown away for a lower value_quota; what is beyond events.retain and idempotency_retain goes with this
// entry and the next ones (apply.cpp). Who votes and what moves, the leader decides.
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
  step.nodesChanged = true;  // how many copies are missing depends on the replication factor
  state.topologyIndex = step.index;
  state.facts = std::make_shared<const ClusterFacts>(std::move(facts));
  return {OutcomeCode::Applied, {}, step.index.value, {}};
}

}  // namespace clusterkit
