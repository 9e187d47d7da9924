#include "cluster/changes/map_baseline.hpp"

#include <algorithm>
#include <set>
#include <utility>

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
      healthyCopies_(healthyCopies(state)),
      safe_(isSafe(state)),
      tracksApplications_(tracksStores(state)),
      partitions_(state.partitions),
      nodes_(state.nodesByMember),
      stores_(state.stores),
      handoffs_(state.handoffs),
      copies_(state.copies),
      gatherings_(state.gatherings),
      pins_(state.pins) {}

bool MapBaseline::affectsAll(const ClusterState& state) const {
  return cluster_ != state.facts->id || replicationFactor_ != state.facts->replicationFactor ||
         healthyCopies_ != healthyCopies(state) || safe_ != isSafe(state) ||
         tracksApplications_ != tracksStores(state);
}

// A node that comes or goes for good changes the owners themselves.
void MapBaseline::addByAvailability(const ClusterState& state, std::vector<PartitionId>& changed) const {
  std::set<MemberId> members;
  state.nodesByMember.forEachChangeSince(nodes_, [&members](const auto* was, const auto* is) {
    if (was == nullptr || is == nullptr) return;
    const NodeRecord &before = *was->value, &after = *is->value;
    if (isLive(before.status) != isLive(after.status) || before.heldBack != after.heldBack ||
        before.application != after.application || before.condition != after.condition)
      members.insert(after.spec.member);
  });
  state.stores.forEachChangeSince(stores_, [&](const auto* was, const auto* is) {
    if (const NodeRecord* node = state.findNode((is != nullptr ? is : was)->key))
      members.insert(node->spec.member);
  });
  // An open gathering also waits for the stores of nodes that do not own the partition. Data that was left
  // behind is shown once the hooks of its node have started.
  if (state.stores.hash() != stores_.hash())
    for (const auto& entry : state.gatherings)
      if (entry.value.phase == GatheringRecord::Phase::Open || !entry.value.leftBehind.empty())
        changed.push_back(entry.value.newest.partition);
  for (const MemberId member : members) {
    const std::vector<PartitionId> owned = state.partitions->ownedBy(member);
    changed.insert(changed.end(), owned.begin(), owned.end());
  }
}

std::optional<std::vector<PartitionId>> MapBaseline::changesIn(const ClusterState& state) const {
  if (affectsAll(state)) return std::nullopt;
  if (state.topologyIndex != state.appliedIndex) return std::vector<PartitionId>();
  std::vector<PartitionId> changed = state.partitions->changedSince(*partitions_);
  addChangedKeys(handoffs_, state.handoffs, changed);
  addChangedKeys(copies_, state.copies, changed);
  addChangedKeys(gatherings_, state.gatherings, changed);
  addChangedKeys(pins_, state.pins, changed);
  addByAvailability(state, changed);
  std::ranges::sort(changed);
  changed.erase(std::unique(changed.begin(), changed.end()), changed.end());
  changed.shrink_to_fit();
  return changed;
}

ClusterHealth MapBaseline::healthOf(const ClusterState& state, const ClusterHealth& before,
                                    std::span<const PartitionId> changed) const {
  ClusterState earlier;
  earlier.facts = state.facts;
  earlier.level = state.level;
  earlier.nodes = state.nodes;  // Only healthyCopies() reads these two, and its result has not changed.
  earlier.partitions = partitions_;
  earlier.nodesByMember = nodes_;
  earlier.stores = stores_;
  earlier.copies = copies_;
  ClusterHealth health = healthOfNodes(state);
  health.partitionsOffline = before.partitionsOffline;
  health.partitionsUnderReplicated = before.partitionsUnderReplicated;
  for (const PartitionId partition : changed) {
    if (std::uint32_t* counter = counterOf(health, earlier, partition)) --*counter;
    if (std::uint32_t* counter = counterOf(health, state, partition)) ++*counter;
  }
  health.status = healthStatus(health, state);
  return health;
}

void recordMapChanges(ClusterState& state, std::optional<std::vector<PartitionId>> changed) {
  if (changed)
    state.mapChanges.add(state.appliedIndex, *std::move(changed),
                         state.partitions->partitionCount() + kSpareMapChanges);
  else
    state.mapChanges = ChangeLog<PartitionId>(state.appliedIndex);
}

}  // namespace clusterkit
