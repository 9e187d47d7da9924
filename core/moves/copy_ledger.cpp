#include "moves/copy_ledger.hpp"

#include <algorithm>
#include <utility>

#include "base/utf8.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kMaxRetriesPerRound = 64;

// Returns nullopt unless the partition has failed in some run.
std::optional<std::string> errorOf(std::span<const HookRun> runs, PartitionId partition) {
  for (const HookRun& run : runs) {
    const auto found = run.failed->errors.find(partition);
    if (found != run.failed->errors.end()) return found->second;
    if (run.failed->hasMore) return "";
  }
  return std::nullopt;
}

bool canMergeAgain(const ClusterState& state, MemberId self, PartitionId partition) {
  if (!state.partitions->contains(partition)) return false;
  const PartitionCopies copies = state.copiesOf(partition);
  const auto isSource = [&](MemberId owner) { return owner != self && ownerWorks(state, owner); };
  return copies.isWhole(self) && std::ranges::any_of(copies.whole(), isSource);
}

}  // namespace

void CopyLedger::onState(const ClusterState& state,
                         std::span<const std::shared_ptr<const ClusterEvent>> events) {
  const PersistentMap<CopiesRecord> records =
      state.tracksCopies ? state.copies : PersistentMap<CopiesRecord>();
  if (records.hash() == records_.hash()) return;
  std::map<PartitionId, Order> given;
  for (const auto& event : events)
    if (const auto* change = std::get_if<PartitionChange>(&event->body);
        change != nullptr && change->copyToNode == state.nodeIdOf(self_.member))
      given[change->partition] = {event->index, event->seq};
  records.forEachChangeSince(std::exchange(records_, records), [&](const auto* before, const auto* after) {
    follow(state, (after != nullptr ? after : before)->value.partition,
           after != nullptr ? &after->value : nullptr, given);
  });
}

void CopyLedger::follow(const ClusterState& state, PartitionId partition, const CopiesRecord* record,
                        const std::map<PartitionId, Order>& given) {
  if (record != nullptr && !record->earlier.empty() && state.partitions->primaryOf(partition) == self_.member)
    unverified_.insert(partition);
  else
    unverified_.erase(partition);
  const LogIndex index = record != nullptr ? orderTo(*record, self_.member) : LogIndex();
  if (const auto known = orders_.find(partition); known != orders_.end()) {
    if (known->second.index == index) return;
    waiting_.erase(known->second.seq);
    failed_.erase(known->second.seq);
    merging_.erase(partition);
    copied_.erase(partition);
    missed_.erase(partition);
    orders_.erase(known);
  }
  if (!index) return;
  const auto event = given.find(partition);
  const EventSeq seq = event != given.end() && event->second.index == index ? event->second.seq : EventSeq();
  orders_[partition] = {index, seq, record->failed == self_.member};
  if (seq)
    waiting_.emplace(seq, partition);
  else
    missed_.insert(partition);
}

void CopyLedger::judge(std::span<const HookRun> runs, MonotonicTime now) {
  if (std::ranges::any_of(runs, &HookRun::isBusy)) return;
  const EventSeq handled = std::ranges::min_element(runs, {}, &HookRun::handled)->handled;
  const EventSeq missed = std::ranges::max_element(runs, {}, &HookRun::missed)->missed;
  const bool hasCallbacks = std::ranges::any_of(runs, &HookRun::results);
  while (!waiting_.empty() && waiting_.begin()->first <= handled) {
    const auto [seq, partition] = *waiting_.begin();
    waiting_.erase(waiting_.begin());
    auto error = errorOf(runs, partition);
    if (seq <= missed)
      missed_.insert(partition);
    else if (error || !hasCallbacks)
      conclude(partition, std::move(error), now);
    else
      merging_.insert(partition);
  }
  if (hasCallbacks) return judgeCallbacks(runs, now);
  missed_.merge(merging_);  // The run that was to merge these is gone.
}

// Only the partitions with a result are looked at, so a slow copy delays no other one.
void CopyLedger::judgeCallbacks(std::span<const HookRun> runs, MonotonicTime now) {
  const auto hasMerged = [this](const HookRun& run, PartitionId partition) {
    if (run.results == nullptr) return true;
    const auto found = run.results->find(partition);
    return found != run.results->end() && found->second.order == orders_.at(partition).index &&
           !found->second.error;
  };
  for (const HookRun& run : runs) {
    if (run.results == nullptr) continue;
    for (const auto& entry : *run.results) {
      const PartitionId partition = entry.first;
      if (!merging_.contains(partition) || entry.second.order != orders_.at(partition).index) continue;
      if (!entry.second.error &&
          !std::ranges::all_of(runs, [&](const HookRun& one) { return hasMerged(one, partition); }))
        continue;
      merging_.erase(partition);
      conclude(partition, entry.second.error, now);
    }
  }
}

void CopyLedger::conclude(PartitionId partition, std::optional<std::string> error, MonotonicTime now) {
  Order& order = orders_.at(partition);
  if (error) {  // rule FailedCopyIsOrderedAgain
    order.error = cutUtf8(*error, kMaxCopyErrorBytes);
    failed_.emplace(order.seq, partition);
    return;
  }
  copied_.insert(partition);
  // The cause of the failures may be gone, so the others need not wait.
  if (order.isRetry && retryAt_) retryAt_ = now;
  if (order.isRetry) backoff_ = kMinCopyBackoff;
}

// The oldest failures go first, so a partition that always fails delays no other one for long.
void CopyLedger::addFailures(const ClusterState& state, std::span<const HookRun> runs, MonotonicTime now,
                             ReportCopies& report) {
  const bool hasFailedCalls =
      std::ranges::any_of(runs, [](const HookRun& run) { return !run.failed->errors.empty(); });
  if (failed_.empty() && !hasFailedCalls) {
    retryAt_.reset();
    backoff_ = kMinCopyBackoff;
    return;
  }
  if (!retryAt_) retryAt_ = now + backoff_;
  if (now < *retryAt_) return;
  for (const auto& [seq, partition] : failed_) {
    if (report.failed.size() == kMaxRetriesPerRound) break;
    report.failed.push_back({partition, orders_.at(partition).index, orders_.at(partition).error});
  }
  for (const HookRun& run : runs)
    for (const auto& [partition, error] : run.failed->errors)
      if (report.failed.size() < kMaxRetriesPerRound && !orders_.contains(partition) &&
          canMergeAgain(state, self_.member, partition))
        report.failed.push_back({partition, LogIndex(), std::string(cutUtf8(error, kMaxCopyErrorBytes))});
  if (!report.failed.empty()) backoff_ = std::min(2 * backoff_, kMaxCopyBackoff);
  retryAt_ = now + backoff_;
}

// Returns an index that this node had applied before every run was last seen alive, or 0.
LogIndex CopyLedger::verify(const ClusterState& state, std::span<const HookRun> runs, MonotonicTime now) {
  if (unverified_.empty()) {
    verifyFrom_.reset();
    return {};
  }
  const auto [index, since] = verifyFrom_.value_or(std::pair(state.appliedIndex, now));
  const bool isAlive = std::ranges::min_element(runs, {}, &HookRun::seenAt)->seenAt >= since;
  verifyFrom_ = isAlive ? std::nullopt : std::optional(std::pair(index, since));
  return isAlive ? index : LogIndex();
}

std::optional<ReportCopies> CopyLedger::next(const ClusterState& state, std::span<const HookRun> runs,
                                             MonotonicTime now) {
  if (runs.empty() || !ownerWorks(state, self_.member)) return std::nullopt;
  judge(runs, now);
  ReportCopies report{self_.member, self_.boot};
  for (const PartitionId partition : copied_) {
    if (report.copied.size() == kMaxCopiesPerCommand) break;
    report.copied.push_back({partition, orders_.at(partition).index});
  }
  // Too many new orders at once would push each other out of the history again.
  for (const PartitionId partition : missed_) {
    if (report.missed.size() + waiting_.size() >= kMaxCopiesPerCommand) break;
    report.missed.push_back({partition, orders_.at(partition).index});
  }
  addFailures(state, runs, now, report);
  report.verified = verify(state, runs, now);
  if (report.copied.empty() && report.missed.empty() && report.failed.empty() && !report.verified)
    return std::nullopt;
  return report;
}

}  // namespace clusterkit
