#include "clients/cpp/sharding/ownership.hpp"

#include <algorithm>

#include "cluster/model/state.hpp"

namespace clusterkit {

bool PartitionOwnership::isWhole(MemberId member) const {
  return std::find(whole.begin(), whole.end(), member) != whole.end();
}

bool PartitionOwnership::isOwner(MemberId member) const {
  return std::find(owners.begin(), owners.end(), member) != owners.end();
}

// The last in-sync owner keeps that status while it is down, but then there is no primary.
bool PartitionOwnership::isSource(MemberId member) const {
  return whole.empty() ? std::ranges::count(mergeFrom, member) > 0 : primary && isWhole(member);
}

LogIndex PartitionOwnership::orderFor(MemberId member) const {
  for (const FillingOwner& copier : filling)
    if (copier.member == member) return copier.order;
  return {};
}

bool OwnershipMap::isNewerThan(const OwnershipMap& other) const {
  return cluster != other.cluster || std::pair(epoch, index) > std::pair(other.epoch, other.index);
}

NodeId OwnershipMap::idOf(MemberId member) const {
  const auto found = nodes.find(member);
  return found != nodes.end() ? found->second : NodeId();
}

const StoreStatus* OwnershipMap::storeOf(MemberId member) const {
  const auto found = stores.find(member);
  return found != stores.end() ? &found->second : nullptr;
}

OwnershipMap ownershipOf(const ClusterState& state, const OwnershipMap& known) {
  OwnershipMap map{state.mapEpoch(), {}, state.facts->id, state.appliedIndex};
  const PartitionMap& partitions = *state.partitions;
  std::vector<PartitionId> changed;
  if (!known.partitions.empty() && known.cluster == map.cluster && known.index <= map.index &&
      state.mapChanges.reaches(known.index)) {
    map.partitions = known.partitions;
    changed = state.mapChanges.since(known.index);
  } else {
    for (std::uint32_t p = 0; p < partitions.partitionCount(); ++p) changed.emplace_back(p);
  }
  SharedArray<PartitionOwnership>::Changes changes;
  for (const PartitionId id : changed) {
    const PartitionCopies copies = state.copiesOf(id);
    const bool isServed = state.holdsLiveCopy(partitions.primaryOf(id), id);
    changes[id.value] = {partitions.epochOf(id),  isServed ? partitions.primaryOf(id) : MemberId(),
                         copies.owners(),         copies.whole(),
                         copies.filling(),        outOfSync(state, id),
                         mergeSources(state, id), isServed ? std::vector<NodeId>() : waitsFor(state, id)};
  }
  map.partitions = map.partitions.with(std::move(changes));
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    map.nodes.emplace(node.spec.member, node.spec.id);
    if (const StoreRecord* store = state.stores.find(node.spec.id))
      map.stores[node.spec.member] = {store->state, store->run, node.storeStart, problemOf(state, *store)};
  }
  return map;
}

}  // namespace clusterkit
