#include "cluster/apply/former_data.hpp"

#include <algorithm>
#include <optional>

namespace clusterkit {
namespace {

// One old mark is proof enough, and the store has marked nearly all partitions for which it has been in sync.
constexpr std::size_t kMaxLostEpochs = 64;

std::optional<Epoch> epochOfCompleteMark(const MarkList& marks, PartitionId partition) {
  const auto mark = std::ranges::lower_bound(marks.entries, partition, {}, &MarkList::Entry::partition);
  if (mark == marks.entries.end() || mark->partition != partition || mark->holding != Holding::Complete)
    return std::nullopt;
  return mark->epoch;
}

}  // namespace

// The incomplete start has left no complete mark on its own volume (rule MarkPartialWhenIncomplete). So that
// volume has none from before, and it has one for each partition for which the store is in sync now.
bool showsFormerData(const ClusterState& state, const StartStore& start) {
  const NodeRecord& node = *state.findNode(start.member);
  const bool hasMarks = start.marks && !start.marks->entries.empty();
  if (node.lostEpochs.empty() || start.data != StoredData::Complete || !hasMarks) return false;
  for (const LostEpoch& lost : node.lostEpochs)
    if (const auto marked = epochOfCompleteMark(*start.marks, lost.partition);
        marked && *marked <= lost.epoch)
      return true;
  return std::ranges::any_of(state.partitions->ownedBy(start.member), [&](PartitionId partition) {
    const PartitionCopies copies = state.copiesOf(partition);
    return copies.isWhole(start.member) && !copies.isUnwritten() &&
           !epochOfCompleteMark(*start.marks, partition);
  });
}

void recordLostData(ApplyStep& step, const StartStore& start, bool hasFormerData) {
  const ClusterState& state = step.state;
  const auto node = std::make_shared<NodeRecord>(*state.findNode(start.member));
  const bool hasLostData = start.data == StoredData::Incomplete && node->storeStart && !start.byHooks;
  if (state.level < kAwaitedDataLevel || !(hasLostData || hasFormerData)) return;
  node->lostEpochs.clear();
  std::vector<PartitionId> owned = state.partitions->ownedBy(start.member);
  std::ranges::stable_partition(owned, [&](PartitionId partition) {
    const PartitionCopies copies = state.copiesOf(partition);
    return copies.wasInSync(start.member) || copies.emptied() == start.member;
  });
  // A store without partitions gets the first one, so that its start is recorded too.
  owned.resize(hasLostData ? std::clamp<std::size_t>(owned.size(), 1, kMaxLostEpochs) : 0);
  for (const PartitionId partition : owned)
    node->lostEpochs.push_back({partition, state.partitions->epochOf(partition)});
  putNode(step, node);
}

}  // namespace clusterkit
