#include "controller/settle_timer.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

// Changes that are due within this time share a log entry.
constexpr Duration kSettleBatchTime = std::chrono::milliseconds(50);

}  // namespace

void SettleTimer::observe(const ClusterState& state, MonotonicTime now) {
  state.copies.forEachChangeSince(
      std::exchange(copies_, state.copies), [&](const auto* before, const auto* after) {
        if (after != nullptr && after->value.changedAt &&
            (before == nullptr || before->value.changedAt != after->value.changedAt))
          changes_.push_back({after->value.partition, after->value.changedAt, now});
      });
}

std::optional<SettleCopies> SettleTimer::next(const ClusterState& state, Duration lease, MonotonicTime now) {
  const auto isOpen = [&state](const Change& change) {
    const CopiesRecord* record = state.copies.find(BigEndianKey(change.partition));
    return record != nullptr && record->changedAt == change.index;
  };
  while (!changes_.empty() && !isOpen(changes_.front())) changes_.pop_front();
  const MonotonicTime seenBy = now - lease - kWriteTime;  // rule WaitForAllPrimaries
  if (changes_.empty() || changes_.front().seenAt + kSettleBatchTime > seenBy) return std::nullopt;
  SettleCopies command;
  for (const Change& change : changes_) {
    if (change.seenAt > seenBy || command.partitions.size() == kMaxCopiesPerCommand) break;
    if (!isOpen(change)) continue;
    command.partitions.push_back(change.partition);
    command.upTo = std::max(command.upTo, change.index);
  }
  return command;
}

MonotonicTime SettleTimer::nextWake(Duration lease, MonotonicTime now) const {
  const MonotonicTime due =
      changes_.empty() ? now : changes_.front().seenAt + lease + kWriteTime + kSettleBatchTime;
  return due > now ? due : MonotonicTime::max();
}

}  // namespace clusterkit
