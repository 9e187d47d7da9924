#include "clients/cpp/sharding/store_view.hpp"

#include "base/text.hpp"
#include "placement/partition_hash.hpp"

namespace clusterkit {

void StoreView::startServing() {
  serves_ = true;
  entered_.assign(map_.partitions.size(), Entered());
}

void StoreView::enterEpoch(PartitionId partition) {
  Entered& entered = entered_[partition.value];
  entered.epoch = at(partition).epoch;
  if (at(partition).primary != self_)
    entered.primarySince = Epoch();
  else if (!entered.primarySince)
    entered.primarySince = entered.epoch;
}

PartitionId StoreView::partitionOf(const std::string& key) const {
  return partitionOfKey(key, static_cast<std::uint32_t>(map_.partitions.size()));
}

std::optional<StoreResult> StoreView::whyNotPrimary(PartitionId partition) const {
  const MemberId primary = at(partition).primary;
  if (serves_ && primary == self_) return std::nullopt;
  StoreResult result{StoreResult::Code::NotPrimary, primary};
  const std::vector<NodeId>& awaited = at(partition).waitsFor;
  if (!primary)
    result.reason = toString(partition) + (awaited.empty() ? " has no in-sync owner: see 'clusterkit check'"
                                                           : " waits for the store of " + joined(awaited));
  return result;
}

bool StoreView::isInSyncWhereOwner() const {
  for (std::size_t p = 0; p < map_.partitions.size(); ++p)
    if (map_.partitions[p].isOwner(self_) && !map_.partitions[p].isWhole(self_)) return false;
  return true;
}

}  // namespace clusterkit
