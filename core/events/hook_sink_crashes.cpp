// How a HookSink reacts to the crashes of the daemon that it has caused (see crash_history.hpp).
#include <utility>

#include "base/text.hpp"
#include "cluster/codec/event_codec.hpp"
#include "events/hook_sink.hpp"

namespace clusterkit {

// A sink that a reload creates, or that comes from another plugin file, starts with an empty history.
void HookSink::watchCrashes() {
  if (!parts_.crashes) return;
  if (parts_.crashes->history().empty()) eraseCrashes();
  parts_.crashes->watch();
  const auto verdict = parts_.crashes->history().guiltyPlugin();
  if (!verdict) return;
  phase_ = Phase::Failed;
  const std::string remedy = "set isolation = process or fix the plugin, then reload the sink";
  lastError_ = verdict->reason + "; " + remedy;
  tellGuilt(*verdict, remedy);
}

void HookSink::judge() {
  suspects_ = {};
  if (!parts_.crashes || phase_ != Phase::Running) return crashHold_.release();
  const CrashHistory& history = parts_.crashes->history();
  for (const EventSeq seq : history.suspects(cursor())) suspects_.add(seq);
  if (!crashHold_.update(history.guiltyEvent(cursor()))) return;
  tellGuilt(*crashHold_.verdict(),
            "clusterkit sink skip " + rules_.name +
                " skips the event, and resume retries it; or set isolation = process or fix "
                "the plugin, then reload the sink");
}

void HookSink::tellGuilt(const CrashHistory::Verdict& verdict, const std::string& remedy) {
  parts_.log.error("sink_failed", {{"sink", rules_.name},
                                   {"reason", verdict.reason},
                                   {"effect", "it gets no events; the node runs"},
                                   {"seq", verdict.seq},
                                   {"remedy", remedy}});
}

// Adds the event's type and subject to the reason, once the node has applied its log up to that event.
std::string HookSink::guiltText(const CrashHistory::Verdict& verdict) const {
  const EventSeq seq = verdict.seq;
  if (state_ == nullptr || seq < state_->oldestEvent() || seq >= state_->nextEvent) return verdict.reason;
  const auto event = findEvent(*state_, seq);
  const std::string subject = eventSubject(event->body);
  return verdict.reason + ", a " + std::string(eventType(event->body)) +
         (subject.empty() ? "" : " of " + inQuotes(subject));
}

// The crash record stays until the cursor is saved. If the node restarts before that, the sink fails again.
void HookSink::skip(Answered responded) {
  Result<SinkStatus> result = Failure{Status::Conflict,
                                      "no event that has crashed this node holds the sink up, and none is "
                                      "being retried; replay moves its cursor"};
  const bool crashed = crashHold_.active() && phase_ == Phase::Running;
  if (crashed) crashHold_.skip();
  if (crashed || skipRetried()) {
    pump();
    result = status();
  }
  parts_.loop.post([responded = std::move(responded), result = std::move(result)]() mutable {
    responded(std::move(result));
  });
}

void HookSink::forgetOldCrashes(const SinkCursor& durable) {
  if (!parts_.crashes || parts_.crashes->history().empty()) return;
  if (parts_.crashes->history().suspects(durable).empty()) crashHold_.forgetSkipped();
  if (parts_.crashes->history().isOver(durable, parts_.loop.wall())) eraseCrashes();
}

// Deliveries wait until the file is removed. Otherwise the record of a new crash could be removed with it.
void HookSink::eraseCrashes() {
  crashHold_.release();
  const bool removing = parts_.crashes->erase(lifetime_.guard([this](std::error_code error) {
    if (error)
      parts_.log.warn("sink_crashes_not_erased", {{"sink", rules_.name}, {"reason", error.message()}});
    removingCrashes_ = false;
    if (!stopping_) pump();
  }));
  if (removing) removingCrashes_ = true;
}

}  // namespace clusterkit
