#include "events/delivery_schedule.hpp"

#include <algorithm>
#include <utility>

#include "cluster/codec/event_codec.hpp"
#include "os/waits.hpp"

namespace clusterkit {
namespace {

// What a concurrent sink may have begun or be held up by, for each delivery at once.
constexpr std::size_t windowPerDelivery = 8;

std::shared_ptr<const ClusterEvent> gapEvent(const ClusterState& state, EventSeq from, EventSeq to) {
  auto event = std::make_shared<ClusterEvent>();
  event->seq = to;
  event->index = state.appliedIndex;
  event->epoch = state.mapEpoch();
  event->stamp = state.lastStamp;
  // No real event has a number with the highest bit.
  event->id = eventId(state.facts->idAt(to), EventSeq(to.value | std::uint64_t{1} << 63));
  event->body = Gap{from, to};
  return event;
}

EventSeq after(EventSeq seq) { return EventSeq(seq.value + 1); }
EventSeq before(EventSeq seq) { return EventSeq(seq.value - 1); }

}  // namespace

DeliverySchedule::DeliverySchedule(DeliveryRules rules, const SinkCursor& cursor, OlderEvents older)
    : rules_(std::move(rules)), older_(std::move(older)) {
  moveTo(cursor);
}

std::size_t DeliverySchedule::window() const {
  return rules_.concurrency == 1 ? 1 : rules_.concurrency * windowPerDelivery;
}

bool DeliverySchedule::wants(std::string_view type) const {
  return rules_.types.empty() || rules_.types.count(type) != 0;
}

bool DeliverySchedule::wants(const ClusterState& state, EventSeq seq) const {
  const std::string_view type = eventTypes()[state.events.typeOf(seq)];
  return wants(type) && (!rules_.subjects.narrows(type) || rules_.subjects.passes(*findEvent(state, seq)));
}

std::string DeliverySchedule::laneOf(const ClusterEvent& event) const {
  if (rules_.concurrency == 1) return {};
  const auto& body = event.body;
  const bool ofOneThing =
      std::holds_alternative<PartitionChange>(body) || std::holds_alternative<PartitionReleased>(body) ||
      std::holds_alternative<PartitionReady>(body) || std::holds_alternative<ValueChange>(body) ||
      std::holds_alternative<ServiceChange>(body);
  return ofOneThing ? eventSubject(body) : std::string();
}

void DeliverySchedule::scan(const ClusterState& state, std::size_t window) {
  while (pending_.size() < window) {
    const EventSeq seq = after(scanned_);
    if (seq >= state.nextEvent) break;
    if (seq < state.oldestEvent()) {
      if (!scanDropped(state)) break;
    } else if (wants(state, seq)) {
      admitWanted(findEvent(state, seq));
    } else {
      scanned_ = seq;
    }
  }
  doneAbove_.erase(doneAbove_.begin(), doneAbove_.upper_bound(scanned_));
}

// Returns false while the backlog is being read.
bool DeliverySchedule::scanDropped(const ClusterState& state) {
  const EventSeq seq = after(scanned_);
  const auto step = older_ ? older_(scanned_) : SinkBacklog::Step{before(state.oldestEvent()), nullptr, true};
  if (!step) return false;
  if (step->lost)
    admit(step->upTo, gapEvent(state, seq, step->upTo), seq);
  else if (step->event && wants(eventType(step->event->body)) && rules_.subjects.passes(*step->event))
    admitWanted(step->event);
  else
    scanned_ = step->upTo;
  return true;
}

void DeliverySchedule::admitWanted(std::shared_ptr<const ClusterEvent> event) {
  const EventSeq seq = event->seq;
  const bool doneBefore = doneAbove_.contains(seq);
  admit(seq, std::move(event), seq);
  // It keeps its place until those before it are done: the next cursor must name it again.
  if (!doneBefore) return;
  pending_.at(seq).step = Step::Done;
  dropDone();  // at the head it is in nobody's way, and takes up none of the window
}

void DeliverySchedule::admit(EventSeq seq, std::shared_ptr<const ClusterEvent> event, EventSeq begin) {
  Pending pending;
  pending.lane = laneOf(*event);
  pending.event = std::move(event);
  pending.begin = begin;
  pending_.emplace(seq, std::move(pending));
  scanned_ = seq;
}

std::vector<Delivery> DeliverySchedule::next(const ClusterState& state, MonotonicTime now, std::size_t room) {
  std::vector<Delivery> out;
  if (!orphans_.empty()) return out;
  scan(state, window());
  if (running_.size() >= rules_.concurrency || room == 0) return out;
  if (postponed_ && !servePostponedGap(now, out)) return out;
  std::set<std::string_view> busy;
  for (auto& [seq, pending] : pending_) {
    if (pending.step == Step::Done || !busy.insert(pending.lane).second) continue;
    if (running_.size() >= rules_.concurrency || out.size() >= room) break;
    if (pending.step == Step::Waiting && pending.notBefore <= now) out.push_back(start(seq, pending));
    if (rules_.concurrency == 1) break;
  }
  return out;
}

// Starts the gap if it is due. Returns true if later events may start.
bool DeliverySchedule::servePostponedGap(MonotonicTime now, std::vector<Delivery>& out) {
  if (now < postponed_->quietUntil) return false;
  Pending& gap = postponed_->gap;
  if (pending_.empty()) postponed_->yields = false;
  if (postponedGapDue() <= now) out.push_back(start(gap.event->seq, gap));
  return postponed_->yields || postponed_->isOvertaken;
}

MonotonicTime DeliverySchedule::postponedGapDue() const {
  if (postponed_->gap.step != Step::Waiting) return MonotonicTime::max();
  if (postponed_->isOvertaken || pending_.empty()) return postponed_->gap.notBefore;
  return postponed_->yields ? MonotonicTime::max() : nextEventDue();
}

Delivery DeliverySchedule::start(EventSeq seq, Pending& pending) {
  lastId_ = DeliveryId(lastId_.value + 1);
  pending.step = Step::Running;
  running_.emplace(lastId_, seq);
  return {lastId_, pending.event, ++pending.attempts};
}

std::optional<Delivery> DeliverySchedule::nextOfBatch(const ClusterState& state) {
  scan(state, running_.size() + 1);
  const auto found = pending_.upper_bound(running_.rbegin()->second);
  if (found == pending_.end()) return std::nullopt;
  Pending& pending = found->second;
  if (pending.step != Step::Waiting || std::holds_alternative<Gap>(pending.event->body)) return std::nullopt;
  return start(found->first, pending);
}

EventSeq DeliverySchedule::hurryFailed(MonotonicTime now) {
  for (auto& [seq, pending] : pending_) {
    // A failed batch counts as no attempt, but its receiver may have asked for a pause.
    const bool failed = pending.step == Step::Waiting ? pending.attempts > 0 || pending.notBefore > now
                                                      : pending.attempts > 1;
    if (pending.step == Step::Done || !failed) continue;
    pending.notBefore = {};
    return seq;
  }
  if (!postponed_) return {};
  postponed_->gap.notBefore = postponed_->quietUntil = {};
  return postponed_->gap.event->seq;
}

DeliverySchedule::Pending* DeliverySchedule::underWay(DeliveryId id) {
  const auto at = running_.find(id);
  if (at == running_.end()) return nullptr;
  return postponed_ && postponed_->gap.event->seq == at->second ? &postponed_->gap : &pending_.at(at->second);
}

bool DeliverySchedule::finish(DeliveryId id) {
  if (orphans_.erase(id) != 0) return false;
  Pending* pending = underWay(id);
  if (pending == nullptr) return false;
  pending->step = Step::Done;
  running_.erase(id);
  if (postponed_ && postponed_->gap.step == Step::Done) postponed_.reset();
  if (postponed_ && !postponed_->isOvertaken) {
    postponed_->isOvertaken = true;
    postponed_->gap.notBefore = {};
  }
  dropDone();
  return true;
}

void DeliverySchedule::dropDone() {
  while (!pending_.empty() && pending_.begin()->second.step == Step::Done) pending_.erase(pending_.begin());
}

void DeliverySchedule::putBack(DeliveryId id, MonotonicTime now, Duration after) {
  if (Pending* pending = underWay(id)) {
    --pending->attempts;
    pending->step = Step::Waiting;
    pending->notBefore = now + after;
  }
  orphans_.erase(id);
  running_.erase(id);
}

DeliverySchedule::Fate DeliverySchedule::fail(DeliveryId id, MonotonicTime now, Duration retryAfter) {
  Pending* pending = underWay(id);
  if (pending != nullptr && rules_.maxAttempts != 0 && pending->attempts >= rules_.maxAttempts) {
    pending->step = Step::GivenUp;
    return Fate::GivenUp;
  }
  // A pause keeps the turn of the later events. A script that the gap has ended asks for one until it is
  // restarted, and another attempt of the gap would end it again.
  if (postponed_ && retryAfter == Duration()) postponed_->yields = false;
  retry(id, now, retryAfter);
  return Fate::Retried;
}

DeliverySchedule::Fate DeliverySchedule::postponeGap(DeliveryId id, MonotonicTime now, Duration retryAfter) {
  Pending* gap = underWay(id);
  if (gap == nullptr) return fail(id, now, retryAfter);
  if (fail(id, now, retryAfter) == Fate::GivenUp) return Fate::GivenUp;
  if (!postponed_) {
    postponed_ = PostponedGap{std::move(pending_.extract(gap->event->seq).mapped())};
    dropDone();
  }
  postponed_->yields = true;
  postponed_->quietUntil = now + retryAfter;
  return Fate::Retried;
}

void DeliverySchedule::retry(DeliveryId id, MonotonicTime now, Duration retryAfter) {
  if (orphans_.erase(id) != 0) return;
  Pending* pending = underWay(id);
  if (pending == nullptr) return;
  pending->step = Step::Waiting;
  pending->notBefore = now + std::max(retryAfter, pauseAfter(pending->attempts));
  running_.erase(id);
}

Duration DeliverySchedule::pauseAfter(std::uint32_t attempts) const {
  return backoffPause(attempts - 1, rules_.backoff, rules_.maxBackoff);
}

void DeliverySchedule::addGapBefore(const ClusterState& state, EventSeq first) {
  const EventSeq from(1), to = scanned_ ? std::min(scanned_, before(first)) : before(first);
  if (to < from) return;
  if (!scanned_) return admit(to, gapEvent(state, from, to), from);
  postponed_ = PostponedGap{{gapEvent(state, from, to), from, {}}};
}

void DeliverySchedule::moveTo(const SinkCursor& cursor) {
  for (const auto& [id, of] : running_) orphans_.insert(id);
  running_.clear();
  pending_.clear();
  postponed_.reset();
  doneAbove_ = {cursor.above.begin(), cursor.above.end()};
  scanned_ = cursor.delivered;
}

EventSeq DeliverySchedule::delivered() const {
  return pending_.empty() ? scanned_ : before(pending_.begin()->second.begin);
}

SinkCursor DeliverySchedule::cursor() const {
  SinkCursor out;
  out.delivered = delivered();
  for (const auto& [seq, pending] : pending_)
    if (pending.step == Step::Done) out.above.push_back(seq);
  out.above.insert(out.above.end(), doneAbove_.begin(), doneAbove_.end());
  return out;
}

MonotonicTime DeliverySchedule::nextWake() const {
  if (!orphans_.empty() || running_.size() >= rules_.concurrency) return MonotonicTime::max();
  if (!postponed_) return nextEventDue();
  return std::max(postponed_->quietUntil, std::min(postponedGapDue(), nextEventDue()));
}

MonotonicTime DeliverySchedule::nextEventDue() const {
  auto wake = MonotonicTime::max();
  std::set<std::string_view> busy;
  for (const auto& [seq, pending] : pending_) {
    if (pending.step == Step::Done || !busy.insert(pending.lane).second) continue;
    if (pending.step == Step::Waiting) wake = std::min(wake, pending.notBefore);
    if (rules_.concurrency == 1) break;
  }
  return wake;
}

std::uint32_t DeliverySchedule::headAttempts() const {
  return pending_.empty() ? 0 : pending_.begin()->second.attempts;
}

std::string_view DeliverySchedule::headType() const {
  return pending_.empty() ? std::string_view() : eventType(pending_.begin()->second.event->body);
}

std::uint32_t DeliverySchedule::headFailures() const {
  const bool isRunning = !pending_.empty() && pending_.begin()->second.step == Step::Running;
  return headAttempts() - (isRunning ? 1 : 0);
}

}  // namespace clusterkit
