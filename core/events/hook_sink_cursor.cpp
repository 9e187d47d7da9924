// How a HookSink moves and saves its cursor.
#include <algorithm>
#include <utility>

#include "events/hook_sink.hpp"

namespace clusterkit {

void HookSink::moveSchedule(const SinkCursor& cursor) {
  if (phase_ == Phase::Running) replayEnd_ = std::max(replayEnd_, schedule_.delivered());
  abandoned_ = {};
  schedule_.moveTo(cursor);
  judge();
}

SinkCursor HookSink::cursor() const {
  SinkCursor out = schedule_.cursor();
  out.paused = paused_;
  out.generation = generation_;
  return out;
}

void HookSink::save() {
  dirty_ = true;
  if (saving_ || (phase_ != Phase::Running && phase_ != Phase::Stopped)) return;
  saving_ = true;
  dirty_ = false;
  const bool control = std::exchange(control_, false);
  Save save{cursor(), control ? CursorChange::Control : CursorChange::Progress, unsaved_, course_};
  if (control) controlling_ = ++save.cursor.generation;
  savedUpTo_ = save.cursor.delivered;
  cursors_->save(
      save.cursor, save.change, std::exchange(controlledBy_, {}),
      lifetime_.guard([this, save, waiting = std::exchange(waiting_, {})](CallOutcome outcome) mutable {
        saved(save, outcome, std::move(waiting));
      }));
}

void HookSink::saved(const Save& save, const CallOutcome& outcome, std::vector<Answered> answered) {
  saving_ = false;
  controlling_ = 0;
  const bool current = save.course == course_;
  if (outcome.ok() && current) {
    generation_ = save.cursor.generation;
    unsaved_ -= std::min(unsaved_, save.covered);
    forgetOldCrashes(save.cursor);
    if (parts_.backlog) parts_.backlog->setCursor(save.cursor.delivered);
  }
  for (Answered& answer : answered) {
    if (outcome.ok())
      answer(status());
    else
      answer(Failure{outcome.status, outcome.text});
  }
  if (!outcome.ok() && current && phase_ == Phase::Running) {
    parts_.log.warn("sink_cursor_not_saved", {{"sink", rules_.name}, {"reason", outcome.text}});
    // What an operator was refused must not be in force, and what others have set must be.
    if (save.change == CursorChange::Control || outcome.status == Status::Conflict) return reload();
    dirty_ = true;
    waking_.startNoLaterThan(parts_.loop.now() + kSaveRetry);
  } else if (dirty_) {
    this->save();
  }
  pump();
  if (!saving_) endStop();
}

void HookSink::reload() {
  cursors_->load(lifetime_.guard([this, course = course_](Result<std::optional<SinkCursor>> cursor) {
    if (phase_ != Phase::Running || course != course_) return;
    if (!cursor) return fail(cursor.failure().text);
    adopt(cursor.value().value_or(SinkCursor{}));
    if (cursor.value()) return pump();
    phase_ = Phase::WaitingForStart;  // it has never had one: it begins as it did
    awaitStart();
  }));
}

}  // namespace clusterkit
