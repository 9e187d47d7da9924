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

const StoreStanding* OwnershipMap::storeOf(MemberId member) const {
  const auto found = stores.find(member);
  return found != stores.end() ? &found->second : nullptr;
}

OwnershipMap ownershipOf(const ClusterState& state) {
  OwnershipMap map{state.mapEpoch(), {}, state.facts->id, state.appliedIndex, {}, tracksStores(state)};
  const PartitionMap& partitions = *state.partitions;
  map.partitions.reserve(partitions.partitionCount());
  for (std::uint32_t p = 0; p < partitions.partitionCount(); ++p) {
    const PartitionId id(p);
    const PartitionCopies copies = state.copiesOf(id);
    const bool isServed = state.holdsLiveCopy(partitions.primaryOf(id), id);
    map.partitions.push_back({partitions.epochOf(id), isServed ? partitions.primaryOf(id) : MemberId(),
                              copies.owners(), copies.whole(), copies.filling(), outOfSync(state, id),
                              mergeSources(state, id),
                              isServed ? std::vector<NodeId>() : waitsFor(state, id)});
  }
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    map.nodes.emplace(node.spec.member, node.spec.id);
    if (const StoreRecord* store = state.stores.find(node.spec.id))
      map.stores[node.spec.member] = {store->state, store->run, node.storeStart, problemOf(state, *store)};
  }
  return map;
}

}  // namespace clusterkit
