#include "cluster/apply/apply_restored_owners.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "cluster/apply/apply_moves.hpp"
#include "cluster/apply/apply_tracking.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/model/restored_owners.hpp"

namespace clusterkit {
namespace {

using PartitionList = std::vector<PartitionId>;

void forgetLastCopies(ApplyStep& step, const PartitionList& returned) {
  const auto all = step.state.departed;
  for (const auto& entry : all) {
    if (entry.value.lastCopies.empty()) continue;
    step.spend(entry.value.unmerged.size() / 64);
    DepartedNode other = entry.value;
    std::erase_if(other.lastCopies,
                  [&](PartitionId one) { return std::ranges::binary_search(returned, one); });
    putDeparted(step, other);
  }
}

// Adds the member to the listed owners, and tells it and them to copy from each other.
void listAgain(ApplyStep& step, MemberId member, const PartitionList& partitions) {
  ClusterState& state = step.state;
  std::vector<OwnerChange> changes;
  for (const PartitionId partition : partitions) {
    Owners owners = presentOwners(state, partition);
    if (owners.size() == kMaxReplicationFactor) continue;
    owners.push_back(member);
    changes.push_back({partition, std::move(owners)});
  }
  setOwners(step, changes, ChangeReason::Rejoin);
  const NodeId id(state.nodeIdOf(member));
  for (const auto& [partition, owners] : changes) {
    const NodeId primary(state.nodeIdOf(owners.front()));
    const NodeId oldPrimary = owners.size() > 1 ? primary : NodeId();
    for (const MemberId owner : owners)
      step.emit(PartitionChange{partition,
                                owner == member ? copySources(state, owners, member) : std::vector{id},
                                NodeId(state.nodeIdOf(owner)), ChangeReason::Rejoin, oldPrimary, primary,
                                state.partitions->epochOf(partition)});
    // With `handoff = acknowledged`, this keeps a move from releasing an owner before the others have merged.
    if (owners.size() > 1 && !movesAtOnce(state)) put(state.unproven, step.seed(), {partition, owners});
  }
}

}  // namespace

void rememberRestoredOwners(ApplyStep& step, const ClusterState& before) {
  const ClusterState& state = step.state;
  if (state.level < kRestoredOwnersLevel || isSafe(state)) return;
  for (const auto& entry : before.nodes) {
    const NodeRecord& node = *entry.value;
    const DepartedNode* known = state.departed.find(entry.key);
    const PartitionList earlier =
        before.tracksCopies || isRecentlyRestored(before) ? node.unmerged : PartitionList();
    if (known == nullptr || (lacksApplication(before, node) && earlier.empty())) continue;
    DepartedNode departed = *known;
    std::ranges::set_union(partitionsInvolving(before, node.spec.member), earlier,
                           std::back_inserter(departed.unmerged));
    std::erase_if(departed.unmerged, [&](PartitionId one) { return !state.partitions->contains(one); });
    std::ranges::copy_if(departed.unmerged, std::back_inserter(departed.lastCopies),
                         [&](PartitionId one) { return state.partitions->ownersOf(one).empty(); });
    putDeparted(step, departed);
  }
}

void restoredOwnerReturns(ApplyStep& step, MemberId member, const DepartedNode& departed) {
  const ClusterState& state = step.state;
  if (departed.unmerged.empty()) return;
  step.spend(departed.unmerged.size());
  forgetLastCopies(step, departed.unmerged);
  if (isSafe(state)) return;
  const auto node = std::make_shared<NodeRecord>(*state.findNode(member));
  node->unmerged = departed.unmerged;
  putNode(step, node);
  PartitionList listed, tracked;
  for (const PartitionId partition : departed.unmerged) {
    if (!state.partitions->contains(partition)) continue;
    (state.tracksCopies && !state.partitions->ownersOf(partition).empty() ? tracked : listed)
        .push_back(partition);
  }
  listAgain(step, member, listed);
  if (state.tracksCopies) trackUnmergedData(step, member, tracked);
}

}  // namespace clusterkit
