#include "application/call_schedule.hpp"

#include <algorithm>

#include "base/released_messages.hpp"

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
  watchAddresses(state);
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
  if (!isCurrent() || !toDrop_.empty() || !kept_.empty() || dropped_.empty()) return;
  droppedUpTo_ = state.appliedIndex;
  dropped_.clear();
}

void CallSchedule::watchAddresses(const ClusterState& state) {
  if (shared_.update(state)) seen_.reset();
}

std::string CallSchedule::whyBlocked(const ClusterState& state) {
  if (std::string why = whyNoCalls(state, *state.findNode(self_)); !why.empty()) return why;
  watchAddresses(state);
  return shared_.problemOf(self_);
}

void CallSchedule::forget(PartitionId partition) {
  if (const auto work = work_.extract(partition))
    for (Queue* queue : {&opens_, &others_}) queue->erase({work.mapped().notBefore, partition});
  for (std::set<PartitionId>* some : {&copied_, &toCopy_, &toDrop_}) some->erase(partition);
}

// Returns the call that is due, unless it is done or must not be made.
std::optional<DueCall> CallSchedule::wantedCall(const ClusterState& state, PartitionId partition) {
  const auto dropped = dropped_.find(partition);
  auto due = dueCall(state, *state.findNode(self_), partition,
                     dropped != dropped_.end() ? dropped->second : droppedUpTo_);
  const bool owns = state.partitions->owns(self_, partition);
  // A partition's history is short, and may lose a release while the drop waits.
  if (!due && !owns && toDrop_.contains(partition)) due = work_.at(partition).due;
  const bool keeps = !owns && keepsData(state, self_, partition);
  if (!keeps) kept_.erase(partition);
  if (!due || !rules_.types.contains(eventTypeOf(due->action))) return std::nullopt;
  if (keeps) kept_.insert(partition);
  const auto opened = opened_.find(partition);
  const bool isOpen =
      due->action == CallAction::Open && opened != opened_.end() && opened->second == due->epoch;
  return keeps || isOpen ? std::nullopt : due;
}

void CallSchedule::countRestart(const ClusterState& state, const Work& work, MonotonicTime now) {
  Owners servers = work.due.sources;
  servers.push_back(self_);
  const auto failed =
      std::ranges::find_if(servers, [&state](MemberId server) { return !state.canServe(server); });
  if (!work.hasBegun || failed == servers.end() || !std::exchange(mayRestart_, false)) return;
  restarts_ = {restarts_.attempts + 1,
               std::string(released_messages::kCopiesRestart) + ", because service " +
                   std::string(followed(state)) + " fails on " + std::string(state.nodeIdOf(*failed)) +
                   " while they run; copy in smaller steps, or relax its health check"};
  restartedAt_ = now;
}

void CallSchedule::refresh(const ClusterState& state, PartitionId partition, MonotonicTime now) {
  const std::optional<DueCall> due = wantedCall(state, partition);
  if (toCopy_.contains(partition)) {
    if (!state.holdsLiveCopy(self_, partition))
      countRestart(state, work_.at(partition), now);
    else if (toCopy_.size() == 1)
      restarts_ = {};
  }
  if (!due) return forget(partition);
  if (const auto known = work_.find(partition); known == work_.end() || known->second.due != *due) {
    forget(partition);
    const bool drops = due->action == CallAction::Drop, copies = due->action == CallAction::Copy;
    work_.emplace(partition, Work{*due, due->sources, drops ? now + kDropDelay : now});
    if (drops) toDrop_.insert(partition);
    if (copies) toCopy_.insert(partition);
    if (copies && due->sources.empty()) copied_.insert(partition);
  }
  const auto isShared = [this](MemberId server) { return shared_.isShared(server); };
  const bool isDistinct =
      !isShared(self_) && std::ranges::none_of(due->sources, isShared);  // rule ServersAreDistinct
  const std::pair turn(work_.at(partition).notBefore, partition);
  Queue& queue = due->action == CallAction::Open ? opens_ : others_;
  if (!running_.contains(partition) && !copied_.contains(partition) && isDistinct &&
      mayCall(state, partition, *due))
    queue.insert(turn);
  else
    queue.erase(turn);
}

std::optional<HookCall> CallSchedule::next(const ClusterState& state, MonotonicTime now) {
  if (!isCurrent() || seen_ != state.appliedIndex || running_.size() >= rules_.concurrency)
    return std::nullopt;
  const auto isDue = [now](const Queue& some) { return !some.empty() && some.begin()->first <= now; };
  // A single slot is kept free only until the finished copies have become due for their open.
  const bool isReserved =
      rules_.types.contains(kOpenCall) &&
      (rules_.concurrency > 1 ? running_.size() + 1 == rules_.concurrency : !copied_.empty());
  // A server in maintenance still serves its last copies, so it opens them.
  if (!isDue(opens_) && (!isDue(others_) || isReserved || isOutOfService(state.findNode(self_)->application)))
    return std::nullopt;
  Queue& queue = isDue(opens_) ? opens_ : others_;
  const PartitionId partition = queue.extract(queue.begin()).value().second;
  running_.insert(partition);
  Work& work = work_.at(partition);
  work.hasBegun = true;
  mayRestart_ |= work.due.action == CallAction::Copy;
  return HookCall{partition,
                  work.due.action,
                  work.due.order,
                  work.unread.empty() ? MemberId() : work.unread.front(),
                  work.failing.attempts + 1,
                  work.due.isRecovery,
                  work.due.epoch};
}

MonotonicTime CallSchedule::nextWake(MonotonicTime now) const {
  MonotonicTime wake = MonotonicTime::max();
  for (const Queue* queue : {&opens_, &others_})
    if (!queue->empty() && queue->begin()->first > now) wake = std::min(wake, queue->begin()->first);
  return wake;
}

void CallSchedule::finish(const HookCall& call, const std::string& error, Duration retryAfter,
                          MonotonicTime now) {
  running_.erase(call.partition);
  unseen_.push_back(call.partition);
  const auto known = work_.find(call.partition);
  if (known == work_.end() || known->second.due.order != call.order) return;  // rule ReportMatchesCopyOrder
  Work& work = known->second;
  if (work.due.action != call.action || work.due.epoch != call.epoch) return;
  if (!error.empty()) {
    work.failing = {call.attempt, error};
    work.notBefore = now + std::max(retryAfter, backoffAfter(call.attempt, rules_));
  } else if (call.action == CallAction::Drop) {
    dropped_[call.partition] = call.order;
    forget(call.partition);
  } else if (call.action == CallAction::Open) {
    opened_[call.partition] = call.epoch;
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

CallSchedule::Failing CallSchedule::restarts(MonotonicTime now) const {
  return !toCopy_.empty() || now - restartedAt_ < std::chrono::minutes(1) ? restarts_ : Failing();
}

CallSchedule::Failing CallSchedule::worst() const {
  const auto most =
      std::ranges::max_element(work_, {}, [](const auto& item) { return item.second.failing.attempts; });
  return most != work_.end() ? most->second.failing : Failing();
}

}  // namespace clusterkit
