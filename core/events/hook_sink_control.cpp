// What an operator can do with a hook sink while it runs.
#include <algorithm>
#include <utility>

#include "base/api_states.hpp"
#include "events/hook_sink.hpp"

namespace clusterkit {

void HookSink::pause(Answered answered, const std::string& by) {
  change([](SinkCursor& cursor) { cursor.paused = true; }, by, std::move(answered));
}

void HookSink::resume(Answered answered, const std::string& by) {
  if (crashHold_.active() && phase_ == Phase::Running) eraseCrashes();
  change([](SinkCursor& cursor) { cursor.paused = false; }, by, std::move(answered));
}

void HookSink::replay(EventSeq seq, Answered answered, const std::string& by) {
  change(
      [seq](SinkCursor& cursor) {
        cursor = {seq, {}, cursor.paused, cursor.generation};
      },
      by, std::move(answered));
}

// An attempt that is in progress is the last one.
bool HookSink::skipRetried() {
  if (notices_.skipRetried()) return true;
  if (phase_ != Phase::Running) return false;
  abandoned_ = schedule_.hurryFailed(parts_.loop.now());
  return static_cast<bool>(abandoned_);
}

std::optional<Failure> HookSink::cannotSendAgain() const {
  const std::string state = status().state;
  if (state != toString(SinkState::Running) && state != toString(SinkState::Standby))
    return Failure{Status::Conflict, "the sink is " + state};
  // In standby only the cluster's cursor knows of a pause.
  if (const auto shared = state == toString(SinkState::Standby) ? cursors_->setByOthers(0) : std::nullopt;
      shared && shared->paused)
    return Failure{Status::Conflict, "the sink is paused"};
  if (!port_->ready()) return Failure{Status::Conflict, "the process of the sink does not run"};
  return std::nullopt;
}

void HookSink::sendAgain(OutgoingEvent letter, Answered answered) {
  if (letter_) return answered(Failure{Status::Conflict, "another dead letter is being sent"});
  letter_ = Letter{std::move(letter), std::move(answered)};
  pump();
}

void HookSink::deliverLetter() {
  if (!letter_ || underWay_.contains(DeliveryId())) return;
  if (const auto why = cannotSendAgain()) {
    Answered answered = std::move(letter_->answered);
    letter_.reset();
    return answered(*why);
  }
  if (!underWay_.empty()) return;
  OutgoingEvent event = letter_->event;
  event.deadline = parts_.loop.now() + rules_.timeout;
  const EventSeq seq = event.event->seq;
  underWay_.emplace(DeliveryId(), UnderWay{event.event, event.attempt, event.deadline});
  watchDeadlines();
  if (parts_.crashes) parts_.crashes->begun(seq);
  port_->deliver(std::move(event), lifetime_.guard([this, seq](const SinkAnswer& answer) {
    if (!letter_) return;
    if (parts_.crashes) parts_.crashes->ended(seq);
    underWay_.erase(DeliveryId());
    Answered answered = std::move(letter_->answered);
    letter_.reset();
    if (answer.status == Status::Ok) {
      statistics_.addResentLetter();
      answered(status());
    } else {
      const std::string why =
          answer.text.empty() ? std::string(clusterkit::name(answer.status)) : answer.text;
      answered(Failure{Status::Conflict, "the sink has not taken the event: " + why});
    }
    pump();
  }));
}

// An event that waits for its next attempt keeps its error.
void HookSink::settleLetters() {
  statistics_.settleLetters();
  const bool retries = schedule_.headFailures() != 0 || notices_.headFailures() != 0;
  if (phase_ != Phase::Failed && !retries) lastError_.clear();
}

void HookSink::change(const Edit& edit, const std::string& by, Answered answered) {
  switch (phase_) {
    case Phase::Standby: return changeElsewhere(edit, by, std::move(answered));
    case Phase::Running: break;
    case Phase::Loading:
    case Phase::WaitingForStart:
    case Phase::Stopped:
    case Phase::Failed:
      parts_.loop.post([answered = std::move(answered), state = status().state]() mutable {
        answered(Failure{Status::Conflict, "the sink is " + state});
      });
      return;
  }
  const SinkCursor before = cursor();
  SinkCursor wanted = before;
  edit(wanted);
  if (wanted.delivered != before.delivered || wanted.above != before.above) moveSchedule(wanted);
  paused_ = wanted.paused;
  saves_.addControl(by, std::move(answered));
  save();
  pump();
}

// Another node delivers: what it is to do is written where it looks.
void HookSink::changeElsewhere(const Edit& edit, const std::string& by, Answered answered) {
  cursors_->load([this, alive = lifetime_.watch(), edit, by,
                  answered = std::move(answered)](Result<std::optional<SinkCursor>> found) mutable {
    if (alive.expired()) return answered(Failure{Status::Unavailable, "the node is stopping"});
    if (!found) return answered(found.failure());
    if (!found.value()) return answered(Failure{Status::Conflict, "the sink has not started yet"});
    SinkCursor wanted = *found.value();
    edit(wanted);
    ++wanted.generation;
    cursors_->save(wanted, CursorChange::Control, by,
                   [this, alive, answered = std::move(answered)](CallOutcome outcome) mutable {
                     if (!alive.expired() && outcome.ok()) return answered(status());
                     answered(Failure{outcome.status, outcome.text});
                   });
  });
}

// A hook that asks for a retry, for example because its source is busy, is not failing yet.
bool HookSink::mayBeCopying() const {
  constexpr std::uint64_t kMaxFailuresInARow = 2;
  if (statistics_.failuresInARow() > kMaxFailuresInARow) return false;
  // With concurrency, other lanes succeed while one event keeps the cursor from advancing.
  if (schedule_.headFailures() > kMaxFailuresInARow) return false;
  if (port_ && !port_->startError().empty()) return false;
  return takesOwnOrders();
}

bool HookSink::takesOwnOrders() const {
  return rules_.scope == SinkScope::Every && schedule_.wants("partition_change") &&
         !rules_.ignoresPartitionChanges;
}

std::optional<SinkProgress> HookSink::progress() const {
  if (phase_ == Phase::Standby || stoppedInStandby_) return std::nullopt;
  if (state_ == nullptr || phase_ == Phase::Failed || paused_ || crashHold_.active()) return std::nullopt;
  std::vector<bool> needed;
  for (const std::string_view type : eventTypes())
    needed.push_back(isPartitionEvent(needed.size()) && schedule_.wants(type));
  if (std::count(needed.begin(), needed.end(), true) == 0) return std::nullopt;
  const std::uint64_t end = state_->nextEvent.value;
  std::uint64_t next = std::max(schedule_.delivered().value + 1, state_->oldestEvent().value);
  while (next < end && !needed[state_->events.typeOf(EventSeq(next))]) ++next;
  // The backlog may have partition events that the state has dropped.
  const bool inBacklog = parts_.backlog && schedule_.delivered().value + 1 < state_->oldestEvent().value;
  const bool idle = next >= end && !inBacklog;
  return SinkProgress{.name = rules_.name,
                      .delivered = idle ? EventSeq(end - 1) : schedule_.delivered(),
                      .idle = idle,
                      .acknowledged = statistics_.delivered(),
                      .timeout = rules_.timeout,
                      .copiesNothing = !mayBeCopying() || (isDataHook() && state_->tracksCopies),
                      .unfiltered = rules_.delivery.types.empty() && !rules_.embedded,
                      .hasFailedCopies = !failures_.all().errors.empty()};
}

SinkStatus HookSink::status() const {
  SinkStatus out;
  out.name = rules_.name;
  switch (phase_) {
    case Phase::Standby: out.state = toString(SinkState::Standby); break;
    case Phase::Loading:
    case Phase::WaitingForStart: out.state = toString(SinkState::Starting); break;
    case Phase::Running: out.state = toString(paused_ ? SinkState::Paused : SinkState::Running); break;
    case Phase::Stopped: out.state = toString(SinkState::Stopped); break;
    case Phase::Failed: out.state = toString(SinkState::Failed); break;
  }
  for (const auto& [id, delivery] : underWay_)
    if (phase_ == Phase::Running && isStuck(delivery)) out.state = toString(SinkState::Stuck);
  out.delivered = schedule_.delivered();
  if (state_ != nullptr) out.newest = EventSeq(state_->nextEvent.value - 1);
  out.underWay = underWay_.size();
  out.attempts = std::max(schedule_.headAttempts(), notices_.headFailures());
  if (notices_.headFailures() > schedule_.headAttempts())
    out.retriedType = notices_.front().event->type;
  else if (schedule_.headFailures() != 0)
    out.retriedType = schedule_.headType();
  out.movesData = isDataHook();
  statistics_.fill(out, parts_.loop.now());
  if (parts_.backlog) {
    out.backlogBytes = parts_.backlog->bytes();
    out.backlogError = parts_.backlog->problem();
  }
  out.lastError = lastError_;
  out.cannotStart = port_ && !port_->startError().empty();
  if (out.cannotStart) out.lastError = port_->startError();
  if (port_) out.process = port_->process();
  out.failed = failures_.list();
  if (out.process && phase_ != Phase::Failed && isRestarting()) {
    out.state = toString(SinkState::Restarting);
    out.lastError = out.process->lastEnd;
  } else if (out.state == toString(SinkState::Running) && !port_->ready()) {
    out.state = toString(SinkState::Starting);
  }
  if (const auto* verdict = crashHold_.verdict(); verdict != nullptr && phase_ == Phase::Running) {
    out.state = toString(SinkState::Failed);
    out.lastError = guiltText(*verdict);
    out.crashedAt = verdict->seq;
  }
  return out;
}

}  // namespace clusterkit
