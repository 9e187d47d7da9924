// A cluster goes on as a new generation: with one survivor, or with all its nodes.
#include <utility>

#include "base/cluster_generation.hpp"
#include "cluster/apply/apply_copies.hpp"
#include "cluster/apply/apply_locks.hpp"
#include "cluster/apply/apply_moves.hpp"
#include "cluster/apply/apply_old_results.hpp"
#include "cluster/apply/apply_restored_owners.hpp"
#include "cluster/apply/apply_tracking.hpp"
#include "cluster/model/consul_values.hpp"

namespace clusterkit {
namespace {

// From this level on, a recovery distrusts locks and grants, and keeps the lost nodes' services.
constexpr FeatureLevel kGuardedRecoveryLevel = 2;

}  // namespace

Outcome applyBody(ApplyStep& step, const RecoverCluster& command) {
  ClusterState& state = step.state;
  if (command.from != state.facts->id || !supersedes(command.to, command.from))
    return refused(OutcomeCode::InvalidArgument, "the recovery is of another generation of the cluster");
  if (state.findNode(command.survivor) == nullptr)
    return refused(OutcomeCode::NotFound, "the survivor is no member of the cluster");
  const MemberId alone = command.keepsNodes ? MemberId() : command.survivor;
  std::vector<std::shared_ptr<const NodeRecord>> others;
  for (const auto& entry : state.nodes)
    if (alone && entry.value->spec.member != alone) others.push_back(entry.value);
  const ClusterState before = state;
  ClusterFacts facts = *state.facts;
  // Numbers of events that only the lost nodes knew come again, so their ids must differ.
  facts.earlier.push_back({facts.id, state.nextEvent});
  facts.id = command.to;
  state.facts = std::make_shared<const ClusterFacts>(std::move(facts));
  if (tracksStores(state)) doubtAllStores(step, command.from, alone);
  state.partitions = std::make_shared<const PartitionMap>(state.partitions->withEpochsRaised(command.missed));
  if (alone && !isSafe(state)) serveWhatIsWhole(step, alone);
  if (alone && state.tracksCopies) distrustAllBut(step, alone);
  if (state.level >= kGuardedRecoveryLevel) {
    doubtLocks(step, command.lockWait);
    doubtGrants(step);
    for (const auto& node : others) parkServices(step, node->spec.id);
  }
  for (auto& node : others) takeOut(step, std::move(node), LeaveReason::RemovedByAdmin);
  if (alone) rememberRestoredOwners(step, before);
  for (const auto& node : state.nodes) forgetCheckResults(step, node.key);
  // The nodes may continue on other machines, and record their addresses again when they start.
  state.sourceAddresses = PersistentMap<SourceAddresses>(step.seed());
  markOwnerHistory(step, HistoryMark::Restore);
  countConsulAsChanged(state);  // Watchers may have seen keys that the recovery has lost.
  return {};
}

}  // namespace clusterkit
