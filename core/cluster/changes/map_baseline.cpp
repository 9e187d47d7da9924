#include "cluster/changes/map_baseline.hpp"

#include <algorithm>
#include <set>

namespace clusterkit {
namespace {

// The log holds as many changes as there are partitions, and this many more. Beyond that, the whole map is no
// larger than its changes.
constexpr std::size_t kSpareMapChanges = 1024;

template <class Record>
void addChangedKeys(const PersistentMap<Record>& before, const PersistentMap<Record>& after,
                    std::vector<PartitionId>& changed) {
  after.forEachChangeSince(before, [&changed](const auto* was, const auto* is) {
    changed.emplace_back(static_cast<std::uint32_t>(BigEndianKey::read((is != nullptr ? is : was)->key)));
  });
}

}  // namespace

MapBaseline::MapBaseline(const ClusterState& state)
    : cluster_(state.facts->id),
      replicationFactor_(state.facts->replicationFactor),
      safe_(isSafe(state)),
      tracksStores_(tracksStores(state)),
      partitions_(state.partitions),
      nodes_(state.nodesByMember),
      stores_(state.stores),
      handoffs_(state.handoffs),
      copies_(state.copies),
      gatherings_(state.gatherings),
      pins_(state.pins) {}

bool MapBaseline::affectsAll(const ClusterState& state) const {
  return cluster_ != state.facts->id || replicationFactor_ != state.facts->replicationFactor ||
         safe_ != isSafe(state) || tracksStores_ != tracksStores(state);
}

// A node that comes or goes for good changes the owners themselves, and needs no scan.
void MapBaseline::addByAvailability(const ClusterState& state, std::vector<PartitionId>& changed) const {
  std::set<MemberId> members;
  state.nodesByMember.forEachChangeSince(nodes_, [&members](const auto* was, const auto* is) {
    if (was == nullptr || is == nullptr) return;
    const NodeRecord &before = *was->value, &after = *is->value;
    if (isLive(before.status) != isLive(after.status) || before.heldBack != after.heldBack)
      members.insert(after.spec.member);
  });
  state.stores.forEachChangeSince(stores_, [&](const auto* was, const auto* is) {
    if (const NodeRecord* node = state.findNode((is != nullptr ? is : was)->key))
      members.insert(node->spec.member);
  });
  // An open gathering also waits for the stores of nodes that do not own the partition.
  if (state.stores.hash() != stores_.hash())
    for (const auto& entry : state.gatherings)
      if (entry.value.phase == GatheringRecord::Phase::Open) changed.push_back(entry.value.newest.partition);
  if (members.empty()) return;
  const auto isAffected = [&members](MemberId owner) { return members.contains(owner); };
  for (std::uint32_t p = 0; p < state.partitions->partitionCount(); ++p)
    if (std::ranges::any_of(state.partitions->ownersOf(PartitionId(p)), isAffected)) changed.emplace_back(p);
}

void MapBaseline::recordChanges(ClusterState& state) const {
  if (affectsAll(state)) {
    state.mapChanges = ChangeLog<PartitionId>(state.appliedIndex);
    return;
  }
  if (state.topologyIndex != state.appliedIndex) return;
  std::vector<PartitionId> changed = state.partitions->changedSince(*partitions_);
  addChangedKeys(handoffs_, state.handoffs, changed);
  addChangedKeys(copies_, state.copies, changed);
  addChangedKeys(gatherings_, state.gatherings, changed);
  addChangedKeys(pins_, state.pins, changed);
  addByAvailability(state, changed);
  std::ranges::sort(changed);
  state.mapChanges.add(state.appliedIndex, {changed.begin(), std::unique(changed.begin(), changed.end())},
                       state.partitions->partitionCount() + kSpareMapChanges);
}

}  // namespace clusterkit
