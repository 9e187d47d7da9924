#include "cluster/apply/store_volumes.hpp"

#include <algorithm>

namespace clusterkit {

StoreVolumes::StoreVolumes(const ClusterState& state, const StartStore& start)
    : state_(state), start_(start), isFirst_(!state.findNode(start.member)->storeStart) {
  if (const StoreRecord* store = state.findStore(start.member))
    for (const LostEpoch& lost : store->lostEpochs) epochs_.emplace(lost.partition, lost);
  hasLostData_ = !epochs_.empty();
  // The record must show the loss even if no partition was written yet.
  if (start.data == StoredData::Incomplete && !isFirst_) epochs_.try_emplace(PartitionId(0));
}

// A store that keeps no marks must be believed. The epochs of another cluster cannot be compared.
bool StoreVolumes::isOutdated(PartitionId partition, const PartitionMark* mark,
                              const PartitionCopies& copies) const {
  const bool hasMarks = start_.marks && !start_.marks->entries.empty();
  if (!hasLostData_ || !hasMarks || copies.isUnwritten()) return false;
  if (mark == nullptr || mark->holding != Holding::Complete) return true;
  const auto known = epochs_.find(partition);
  if (known == epochs_.end() || mark->cluster != state_.facts->id) return false;
  return mark->epoch <= (copies.emptied() == start_.member ? known->second.before : known->second.epoch);
}

void StoreVolumes::lost(PartitionId partition, const PartitionCopies& copies) {
  const bool isEmptied = copies.emptied() == start_.member;
  const bool hadData = isFirst_ ? isEmptied || copies.wasInSync(start_.member) : copies.owns(start_.member);
  if (!hadData || copies.isUnwritten()) return;
  LostEpoch& lost = epochs_[partition];
  lost = {partition, state_.partitions->epochOf(partition), isEmptied ? lost.before : lost.epoch};
}

void StoreVolumes::regained(PartitionId partition) {
  if (const auto known = epochs_.find(partition); known != epochs_.end())
    known->second.epoch = known->second.before;
}

std::size_t StoreVolumes::dropsAllBut(const std::vector<PartitionId>& kept) {
  if (epochs_.empty() || !isRecorded()) return 0;
  for (std::uint32_t p = 0; p < state_.partitions->partitionCount(); ++p) {
    const PartitionId partition(p);
    const Epoch epoch = state_.partitions->epochOf(partition);
    if (!std::ranges::binary_search(kept, partition)) epochs_[partition] = {partition, epoch, epoch};
  }
  return state_.partitions->partitionCount();
}

// Servers with copy hooks have no marks.
bool StoreVolumes::isRecorded() const { return state_.level >= kAwaitedDataLevel && !start_.byHooks; }

std::vector<LostEpoch> StoreVolumes::lostEpochs() const {
  std::vector<LostEpoch> all;
  if (!isRecorded()) return all;
  all.reserve(epochs_.size());
  for (const auto& [partition, lost] : epochs_) all.push_back(lost);
  return all;
}

}  // namespace clusterkit
