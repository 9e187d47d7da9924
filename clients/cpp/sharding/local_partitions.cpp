#include "clients/cpp/sharding/local_partitions.hpp"

namespace clusterkit {

void LocalPartitions::reset() {
  partitions_.assign(view_.map().partitions.size(), Local());
  for (std::uint32_t p = 0; p < partitions_.size(); ++p) {
    const PartitionMark* mark = marks_.find(PartitionId(p));
    // Data without a mark may have to be dropped too, unless the marks could not be read at all.
    partitions_[p].mayHaveData = mark != nullptr ? mark->hasData() : !marks_.areUnreadable();
    partitions_[p].generation = ++lastGeneration_;
  }
}

void LocalPartitions::onEpoch(PartitionId partition) {
  Local& local = partitions_[partition.value];
  const PartitionOwnership& now = view_.at(partition);
  if (now.isOwner(view_.self())) local.mayHaveData = true;
  const bool wasWhole = local.isWhole;
  local.isWhole = now.isWhole(view_.self());
  if (wasWhole && !local.isWhole) local.generation = ++lastGeneration_;  // rule SourceWholeThroughoutCopy
}

// A former owner that has not dropped the partition yet may have its last copy, and the cluster learns of
// that only from the mark. Data without a mark cannot be reported.
bool LocalPartitions::hasDataToOffer(PartitionId partition) const {
  const PartitionOwnership& now = view_.at(partition);
  const PartitionMark* mark = marks_.find(partition);
  const bool hasMarkedData = mark != nullptr && mark->hasData();
  return now.whole.empty() && !now.isOwner(view_.self()) && hasMarkedData;
}

// After a restore, the newest marks say who has the data, so an in-sync owner renews its mark when the owners
// change, even if nothing is written. A failure is harmless here: no write is accepted before the mark is
// stored (rule MarkBeforeNewEpoch).
void LocalPartitions::dropOrMark(PartitionId partition) {
  if (mayDrop(partition)) return drop(partition);
  const PartitionOwnership& now = view_.at(partition);
  // An owner that is catching up writes its marks as part of its copy.
  const bool isInSyncOwner = now.isOwner(view_.self()) && now.isWhole(view_.self());
  if (isInSyncOwner && !marks_.isCurrent(partition)) marks_.tryToMark(partition);
}

// Returns whether other owners are known to have all that this store has (rule DropOnlyWhenOthersServe).
bool LocalPartitions::mayDrop(PartitionId partition) const {
  const PartitionOwnership& now = view_.at(partition);
  if (!mayHaveData(partition) || now.isOwner(view_.self())) return false;
  // A primary is in sync and up. Without one, the partition waits, and may need this store's data.
  return now.primary != MemberId();
}

// The mark is written after the drop, which deletes the old mark together with the other keys.
void LocalPartitions::drop(PartitionId partition) {
  Local& local = partitions_[partition.value];
  local.mayHaveData = false;
  local.generation = ++lastGeneration_;
  try {
    data_.drop(partition);
    if (marks_.find(partition) != nullptr) marks_.mark(partition, Holding::Dropped);
  } catch (const std::exception&) {
    // The error is already logged. Surplus data does no harm.
  }
}

}  // namespace clusterkit
