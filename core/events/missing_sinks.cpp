#include "events/missing_sinks.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {

MissingSinks::MissingSinks(EventLoop& loop, Log& log, BacklogSource backlogs, std::function<void()> changed)
    : log_(log),
      backlogs_(std::move(backlogs)),
      changed_(std::move(changed)),
      timer_(loop, [this] { advanceTime(); }) {}

void MissingSinks::add(RosterEntry entry) {
  const std::string name = entry.rules.name;
  auto backlog = backlogs_.open(name);
  if (backlog) backlog->attach(entry.rules.delivery.types, entry.rules.delivery.subjects.asTest(), {});
  sinks_.insert_or_assign(name, Sink{std::move(entry), std::move(backlog)});
  if (!timer_.pending()) timer_.startAfter(kTimeStep);
}

void MissingSinks::setLocalCursor(const std::string& sink, std::optional<EventSeq> delivered) {
  const auto found = sinks_.find(sink);
  if (found == sinks_.end()) return;
  found->second.isCursorRead = true;
  found->second.localCursor = delivered;
  if (state_ != nullptr) onState(*state_, {}, isCurrent_);
}

void MissingSinks::onState(const ClusterState& state, SinkBacklog::Events events, bool isCurrent) {
  state_ = &state;
  isCurrent_ = isCurrent;
  for (const auto& [name, sink] : sinks_) {
    if (!sink.backlog) continue;
    if (const auto cursor = cursorOf(sink)) sink.backlog->setCursor(cursor);
    sink.backlog->onState(state, events);
  }
  if (isCurrent) announce();
}

// Another node may be delivering the events of a sink with scope = leader.
std::optional<EventSeq> MissingSinks::cursorOf(const Sink& sink) const {
  if (sink.entry.rules.scope == SinkScope::Every) return sink.localCursor;
  const SinkCursor* shared = state_ != nullptr ? state_->sinkCursors.find(sink.entry.rules.name) : nullptr;
  return shared != nullptr ? std::optional(shared->delivered) : std::nullopt;
}

WaitingEvents MissingSinks::waitingFor(const Sink& sink) const {
  const auto cursor = cursorOf(sink);
  if (state_ == nullptr || !cursor) return {};
  return waitingEvents(*state_, sink.entry.rules, *cursor, EventSeq(state_->nextEvent.value - 1));
}

void MissingSinks::announce() {
  bool hasChanged = false;
  std::vector<std::string> neverStarted;
  for (auto& [name, sink] : sinks_) {
    if (sink.isAnnounced || (sink.entry.rules.scope == SinkScope::Every && !sink.isCursorRead)) continue;
    sink.isAnnounced = hasChanged = true;
    if (!cursorOf(sink)) {
      neverStarted.push_back(name);
      continue;
    }
    const WaitingEvents waiting = waitingFor(sink);
    if (!sink.entry.absence) sink.entry.absence = SinkAbsence{{}, waiting.last};
    log_.warn("sink_missing", {{"sink", name},
                               {"events", waiting.count},
                               {"remedy", "put its section back, or run clusterkit sink retire " + name}});
  }
  for (const std::string& name : neverStarted) abandon(name, "the sink has never started");
  if (hasChanged) changed_();
}

// The first step of a sink may be short, so its backlog is deleted only beyond the retention.
void MissingSinks::advanceTime() {
  std::vector<std::string> expired;
  for (auto& [name, sink] : sinks_) {
    if (!sink.entry.absence || !sink.isAnnounced) continue;
    sink.entry.absence->runningTime += kTimeStep;
    if (sink.entry.absence->runningTime > kMissingSinkRetention) expired.push_back(name);
  }
  for (const std::string& name : expired) abandon(name, "the sink's section has been missing for too long");
  if (!sinks_.empty()) timer_.startAfter(kTimeStep);
  changed_();
}

// The cursor stays, so a sink that gets this name again is told of the deleted events by a gap.
void MissingSinks::abandon(const std::string& sink, const char* reason) {
  const Sink abandoned = std::move(sinks_.extract(sink).mapped());
  if (const std::uint64_t count = waitingFor(abandoned).count; count != 0)
    log_.warn("sink_events_abandoned", {{"sink", sink},
                                        {"events", count},
                                        {"after", cursorOf(abandoned).value_or(EventSeq())},
                                        {"reason", reason}});
  backlogs_.discard(sink);
}

std::optional<SinkRules> MissingSinks::release(const std::string& sink) {
  auto released = sinks_.extract(sink);
  return released ? std::optional(std::move(released.mapped().entry.rules)) : std::nullopt;
}

bool MissingSinks::retire(const std::string& sink, const std::string& by) {
  if (!has(sink)) return false;
  log_.infoBy(by, "sink_retired", {{"sink", sink}});
  abandon(sink, "the sink was retired");
  return true;
}

std::uint64_t MissingSinks::countWaiting(const std::string& sink) const {
  return has(sink) ? waitingFor(sinks_.at(sink)).count : 0;
}

std::vector<RosterEntry> MissingSinks::entries() const {
  std::vector<RosterEntry> all;
  for (const auto& [name, sink] : sinks_) all.push_back(sink.entry);
  return all;
}

std::vector<MissingSink> MissingSinks::statuses() const {
  const std::uint64_t newest = state_ != nullptr ? state_->nextEvent.value - 1 : 0;
  std::vector<MissingSink> all;
  for (const auto& [name, sink] : sinks_) {
    const EventSeq cursor = cursorOf(sink).value_or(EventSeq(newest));
    const SinkAbsence absence = sink.entry.absence.value_or(SinkAbsence());
    const Duration left = std::max<Duration>(kMissingSinkRetention - absence.runningTime, {});
    all.push_back({.name = name,
                   .lag = newest - std::min(newest, cursor.value),
                   .hadUndelivered = cursor < absence.lastUndelivered,
                   .secondsLeft = static_cast<std::uint64_t>(left / std::chrono::seconds(1)),
                   .backlogBytes = sink.backlog ? sink.backlog->bytes() : 0,
                   .backlogError = sink.backlog ? sink.backlog->problem() : ""});
  }
  return all;
}

}  // namespace clusterkit
