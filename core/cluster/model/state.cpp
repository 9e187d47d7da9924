#include "cluster/model/state.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

const NodeRecord* recordOf(const std::shared_ptr<const NodeRecord>* found) noexcept {
  return found ? found->get() : nullptr;
}

}  // namespace

ClusterState::ClusterState() {
  static const auto kNoFacts = std::make_shared<const ClusterFacts>();
  static const auto kNoPartitions = std::make_shared<const PartitionMap>();
  facts = kNoFacts;
  partitions = kNoPartitions;
}

void ClusterState::seedMaps(HashSeed seed) {
  const auto renew = [seed](auto&... maps) { ((maps = std::decay_t<decltype(maps)>(seed)), ...); };
  Collections::forEach([&]<class Each>() {
    if constexpr (requires { std::decay_t<decltype(this->*Each::member)>(seed); }) renew(this->*Each::member);
  });
  consulIndex = ConsulIndex();
  // These follow from the others.
  renew(nodesByMember, serviceIndex.byName, serviceIndex.byCheck, serviceIndex.changedAt, idempotencyOrder,
        retiredOrder, sessionsByCheck, heldLocks, consulIndex.deletedAt, consulIndex.recent,
        partitionsByWorker, serviceIndex.spellings, queryIndex.byName, queryIndex.bySession, keptResults,
        groupChanges, serviceIndex.instanceChanges);
}

const NodeRecord* ClusterState::findNode(std::string_view id) const noexcept {
  return recordOf(nodes.find(id));
}

const NodeRecord* ClusterState::findNode(MemberId member) const noexcept {
  return recordOf(nodesByMember.find(BigEndianKey(member)));
}

std::string_view ClusterState::nodeIdOf(MemberId member) const noexcept {
  const NodeRecord* node = findNode(member);
  return node ? std::string_view(node->spec.id) : std::string_view();
}

bool ClusterState::isLiveMember(MemberId member) const noexcept {
  const NodeRecord* node = findNode(member);
  return node && isLive(node->status);
}

const StoreRecord* ClusterState::findStore(MemberId member) const noexcept {
  return stores.empty() ? nullptr : stores.find(nodeIdOf(member));
}

bool ClusterState::canServe(MemberId member) const noexcept {
  const NodeRecord* node = findNode(member);
  if (node == nullptr || !isLive(node->status) || node->condition == OwnerCondition::Failed) return false;
  const StoreRecord* store = findStore(member);
  if (store == nullptr || store->state == StoreState::Awaited || store->state == StoreState::Removed)
    return !isOutOfService(node->application);
  return store->state != StoreState::Silent && store->state != StoreState::Foreign;
}

PartitionCopies ClusterState::copiesOf(PartitionId partition) const {
  return {partitions->ownersOf(partition), copies.find(BigEndianKey(partition)),
          level >= kStoreLevel ? Succession::Proven : Succession::Anybody};
}

bool ClusterState::holdsLiveCopy(MemberId owner, PartitionId partition) const noexcept {
  if (!canServe(owner)) return false;
  const CopiesRecord* known = copies.find(BigEndianKey(partition));
  return !known || std::find(known->whole.begin(), known->whole.end(), owner) != known->whole.end();
}

std::size_t ClusterState::liveNodeCount() const {
  std::size_t count = 0;
  for (const auto& entry : nodes) count += isLive(entry.value->status) ? 1 : 0;
  return count;
}

EventSeq ClusterState::oldestEvent() const noexcept { return events.empty() ? nextEvent : events.oldest(); }

PartitionCondition conditionOf(const ClusterState& state, PartitionId partition) {
  const auto owners = state.partitions->ownersOf(partition);
  if (owners.empty()) return PartitionCondition::Unassigned;
  std::uint32_t live = 0;
  for (const MemberId owner : owners) live += state.holdsLiveCopy(owner, partition) ? 1 : 0;
  if (live == 0) return PartitionCondition::Offline;
  if (state.findHandoff(partition)) return PartitionCondition::Moving;
  return live < healthyCopies(state) ? PartitionCondition::UnderReplicated : PartitionCondition::Active;
}

}  // namespace clusterkit
