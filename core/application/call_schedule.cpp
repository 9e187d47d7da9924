#include "application/call_schedule.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

constexpr std::size_t kMaxPartitionsPerUpdate = 256;

Duration backoffAfter(std::uint32_t failures, const DeliveryRules& rules) {
  Duration backoff = rules.backoff;
  for (; failures > 1 && backoff < rules.maxBackoff; --failures) backoff *= 2;
  return std::min(backoff, rules.maxBackoff);
}

}  // namespace

void CallSchedule::reset(LogIndex droppedUpTo) {
  CallSchedule fresh(self_, rules_);
  fresh.running_ = std::move(running_);
  fresh.droppedUpTo_ = droppedUpTo;
  *this = std::move(fresh);
}

void CallSchedule::update(const ClusterState& state, MonotonicTime now) {
  if (!seen_ || !state.mapChanges.reaches(*seen_)) {
    unscanned_ = state.partitions->partitionCount();
  } else if (state.mapChanges.newest() > *seen_) {
    const std::vector<PartitionId> changed = state.mapChanges.since(*seen_);
    unseen_.insert(unseen_.end(), changed.begin(), changed.end());
  }
  seen_ = state.appliedIndex;
  for (std::size_t i = 0; i < kMaxPartitionsPerUpdate && !isCurrent(); ++i) {
    if (unseen_.empty()) unseen_.emplace_back(--unscanned_);
    refresh(state, unseen_.back(), now);
    unseen_.pop_back();
  }
  if (!isCurrent() || !toDrop_.empty() || dropped_.empty()) return;
  droppedUpTo_ = state.appliedIndex;
  dropped_.clear();
}

void CallSchedule::forget(PartitionId partition) {
  if (const auto work = work_.extract(partition)) queue_.erase({work.mapped().notBefore, partition});
  copied_.erase(partition);
  toDrop_.erase(partition);
}

void CallSchedule::refresh(const ClusterState& state, PartitionId partition, MonotonicTime now) {
  const auto dropped = dropped_.find(partition);
  auto due = dueCall(state, *state.findNode(self_), partition,
                     dropped != dropped_.end() ? dropped->second : droppedUpTo_);
  // A partition's history is short, and may lose a release while the drop waits.
  if (!due && toDrop_.contains(partition) && !state.partitions->owns(self_, partition))
    due = work_.at(partition).due;
  if (!due || (due->action == CallAction::Drop && !rules_.types.contains(kDropCall)))
    return forget(partition);
  if (const auto known = work_.find(partition); known == work_.end() || known->second.due != *due) {
    forget(partition);
    const bool drops = due->action == CallAction::Drop;
    work_.emplace(partition, Work{*due, due->sources, drops ? now + kDropDelay : now});
    if (drops) toDrop_.insert(partition);
    if (!drops && due->sources.empty()) copied_.insert(partition);
  }
  const std::pair turn(work_.at(partition).notBefore, partition);
  if (!running_.contains(partition) && !copied_.contains(partition) && mayCall(state, partition, *due))
    queue_.insert(turn);
  else
    queue_.erase(turn);
}

std::optional<HookCall> CallSchedule::next(const ClusterState& state, MonotonicTime now) {
  if (!isCurrent() || seen_ != state.appliedIndex || running_.size() >= rules_.concurrency ||
      nextWake() > now)
    return std::nullopt;
  const PartitionId partition = queue_.extract(queue_.begin()).value().second;
  running_.insert(partition);
  const Work& work = work_.at(partition);
  return HookCall{partition, work.due.action, work.due.order,
                  work.unread.empty() ? MemberId() : work.unread.front(), work.failing.attempts + 1};
}

void CallSchedule::finish(const HookCall& call, const std::string& error, Duration retryAfter,
                          MonotonicTime now) {
  running_.erase(call.partition);
  unseen_.push_back(call.partition);
  const auto known = work_.find(call.partition);
  if (known == work_.end() || known->second.due.order != call.order) return;  // rule ReportMatchesCopyOrder
  Work& work = known->second;
  if (!error.empty()) {
    work.failing = {call.attempt, error};
    work.notBefore = now + std::max(retryAfter, backoffAfter(call.attempt, rules_));
  } else if (call.action == CallAction::Drop) {
    dropped_[call.partition] = call.order;
    forget(call.partition);
  } else {
    work.failing = {};
    std::erase(work.unread, call.source);
    if (work.unread.empty()) copied_.insert(call.partition);
  }
}

std::vector<ReadyCopy> CallSchedule::finishedCopies() const {
  std::vector<ReadyCopy> copies;
  for (auto at = copied_.begin(); at != copied_.end() && copies.size() < kMaxReadyCopies; ++at)
    copies.push_back({*at, work_.at(*at).due.order});
  return copies;
}

CallSchedule::Failing CallSchedule::worst() const {
  const auto most =
      std::ranges::max_element(work_, {}, [](const auto& item) { return item.second.failing.attempts; });
  return most != work_.end() ? most->second.failing : Failing();
}

}  // namespace clusterkit
