// How a HookSink finds its first event, and moves and saves its cursor.
#include <algorithm>
#include <utility>

#include "cluster/codec/event_codec.hpp"
#include "events/hook_sink.hpp"

namespace clusterkit {

bool HookSink::knowsOwnRun() const {
  const NodeRecord* node = state_ != nullptr ? state_->findNode(self_.member) : nullptr;
  return node != nullptr && self_.of(node->spec);
}

// Returns the event that announces this run of the node, or the oldest one if that is no longer retained. A
// first gap ends at the member's join, even if the node has restarted since.
std::optional<EventSeq> HookSink::ownStart() const {
  if (rules_.start == SinkStart::Oldest) return state_->oldestEvent();
  if (rules_.start == SinkStart::Next) return addedAt_.value_or(state_->nextEvent);
  for (EventSeq seq = state_->oldestEvent(); seq < state_->nextEvent; seq = EventSeq(seq.value + 1)) {
    const std::string_view type = eventTypes()[state_->events.typeOf(seq)];
    if (type != "node_join" && type != "node_rejoin") continue;
    const auto event = findEvent(*state_, seq);
    const auto* join = std::get_if<NodeJoin>(&event->body);
    const auto* rejoin = std::get_if<NodeRejoin>(&event->body);
    const NodeRecord* node = join != nullptr     ? join->node.get()
                             : rejoin != nullptr ? rejoin->node.get()
                                                 : nullptr;
    if (node != nullptr && (gapDue_ ? node->spec.member == self_.member : self_.of(node->spec))) return seq;
  }
  for (const auto& entry : state_->nodes)
    if (self_.of(entry.value->spec)) return state_->oldestEvent();
  return std::nullopt;
}

// Returns false while events must wait, because the end of the gap is not known yet.
bool HookSink::scheduleFirstGap() {
  if (!gapDue_) return true;
  const auto start = knowsOwnRun() ? ownStart() : std::nullopt;
  if (!start) return false;
  gapDue_ = false;
  schedule_.addGapBefore(*state_, *start);
  return true;
}

// The gap after a rejoin is expected, and needs no operator. It therefore counts neither as a loss nor as a
// dead letter, both of which fail `clusterkit check` and fire alerts.
bool HookSink::isFirstGap(const ClusterEvent& event) const {
  const auto* gap = std::get_if<Gap>(&event.body);
  return gap != nullptr && gap->from == EventSeq(1) && cursors_->owesGap();
}

// The crash record holds the sink only at events that its cursor has not passed. A postponed gap could
// therefore crash the node at every start.
void HookSink::dropGapAfterCrash(const SinkCursor& cursor) {
  if (!cursors_->owesGap() || !cursor.delivered || !parts_.crashes || parts_.crashes->history().empty())
    return;
  cursors_->settleGap();
  parts_.log.error("sink_gap_dropped", {{"sink", rules_.name}, {"reason", "the sink has crashed the node"}});
}

void HookSink::moveSchedule(const SinkCursor& cursor) {
  if (phase_ == Phase::Running) replayEnd_ = std::max(replayEnd_, schedule_.delivered());
  abandoned_ = {};
  gapDue_ = false;
  missed_ = cursor.above.empty() ? cursor.delivered : cursor.above.back();
  schedule_.moveTo(cursor);
  judge();
}

SinkCursor HookSink::cursor() const {
  SinkCursor out = schedule_.cursor();
  out.paused = paused_;
  out.generation = saves_.generation();
  return out;
}

void HookSink::save() {
  saves_.markDirty();
  if (saves_.saving() || (phase_ != Phase::Running && phase_ != Phase::Stopped)) return;
  if (!gapDue_ && schedule_.delivered() && !schedule_.hasPostponedGap()) cursors_->settleGap();
  CursorSaves::Request request = saves_.begin(cursor());
  cursors_->save(
      request.save.cursor, request.save.change, request.by,
      lifetime_.guard([this, save = request.save, waiters = std::move(request.waiters)](
                          CallOutcome outcome) mutable { saved(save, outcome, std::move(waiters)); }));
}

void HookSink::saved(const CursorSaves::Save& save, const CallOutcome& outcome,
                     CursorSaves::Waiters answered) {
  const bool current = saves_.finish(save, outcome.ok());
  if (outcome.ok() && current) {
    forgetOldCrashes(save.cursor);
    if (parts_.backlog) parts_.backlog->setCursor(save.cursor.delivered);
  }
  for (Answered& respond : answered) {
    if (outcome.ok())
      respond(status());
    else
      respond(Failure{outcome.status, outcome.text});
  }
  if (!outcome.ok() && current && phase_ == Phase::Running) {
    parts_.log.warn("sink_cursor_not_saved", {{"sink", rules_.name}, {"reason", outcome.text}});
    // What an operator was refused must not be in force, and what others have set must be.
    if (save.change == CursorChange::Control || outcome.status == Status::Conflict) return reload();
    saves_.markDirty();
    waking_.startNoLaterThan(parts_.loop.now() + kSaveRetry);
  } else if (saves_.dirty()) {
    this->save();
  }
  pump();
  if (!saves_.saving()) endStop();
}

void HookSink::reload() {
  cursors_->load(lifetime_.guard([this, epoch = saves_.epoch()](Result<std::optional<SinkCursor>> cursor) {
    if (phase_ != Phase::Running || epoch != saves_.epoch()) return;
    if (!cursor) return fail(cursor.failure().text);
    adopt(cursor.value().value_or(SinkCursor{}));
    if (cursor.value()) return pump();
    phase_ = Phase::WaitingForStart;  // it has never had one: it begins as it did
    awaitStart();
  }));
}

}  // namespace clusterkit
