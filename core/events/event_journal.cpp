#include "events/event_journal.hpp"

#include <utility>

#include "cluster/replication/leader_forwarder.hpp"

namespace clusterkit {

std::string_view toString(SinkScope scope) { return scope == SinkScope::Leader ? "leader" : "every"; }

namespace {

Failure noSuch(std::string_view sink) { return {Status::NotFound, "no sink '" + std::string(sink) + "'"}; }

void describe(SinkStatus& status, const EventJournal::Plugin& plugin, SinkScope scope) {
  status.plugin = plugin.id;
  status.version = plugin.version;
  status.file = plugin.file;
  status.scope = toString(scope);
}

}  // namespace

EventJournal::EventJournal(const Parts& parts) : parts_(parts) { parts_.coordinator.addObserver(*this); }

std::unique_ptr<RunningSink> EventJournal::makeSink(NewSink& sink) {
  if (sink.make != nullptr) return sink.make(parts_, sink);
  HookSink::Parts parts{parts_.loop,
                        parts_.log,
                        parts_.metrics,
                        parts_.deadLetters,
                        [&lines = parts_.lines](const ClusterEvent& event) { return lines.line(event); },
                        std::move(sink.crashes),
                        backlogOf(sink.rules.name),
                        [this] { return static_cast<bool>(parts_.coordinator.membership()->leader); },
                        parts_.nodeId,
                        parts_.onHookProgress};
  return std::make_unique<HookSink>(std::move(sink.rules), std::move(parts), std::move(sink.port),
                                    std::move(sink.cursors), parts_.self);
}

std::shared_ptr<SinkBacklog> EventJournal::backlogOf(const std::string& sink) {
  if (!parts_.makeBacklog) return nullptr;
  if (const auto found = backlogs_.find(sink); found != backlogs_.end()) return found->second;
  auto backlog = parts_.makeBacklog(sink);
  if (backlog) backlogs_.emplace(sink, backlog);
  return backlog;
}

void EventJournal::discardBacklog(const std::string& sink) {
  if (auto backlog = backlogs_.extract(sink)) backlog.mapped()->discard();
}

// Every node keeps the backlog of a leader's sink, because it may be the next leader.
void EventJournal::feedBacklogs(const ClusterState& state, Events events) {
  for (const Entry& entry : sinks_) {
    const auto found = backlogs_.find(entry.sink->name());
    if (found == backlogs_.end()) continue;
    SinkBacklog& backlog = *found->second;
    if (entry.scope == SinkScope::Leader) {
      if (const SinkCursor* cursor = state.sinkCursors.find(found->first))
        backlog.setCursor(cursor->delivered);
      else if (const auto inherited = entry.sink->ofEvents()->inheritedCursor())
        backlog.setCursor(inherited->delivered);
      else if (!inOffice())
        backlog.setCursor(std::nullopt);
    }
    backlog.onState(state, events);
  }
}

void EventJournal::add(NewSink sink) {
  const SinkScope scope = sink.rules.scope;
  sinks_.push_back({makeSink(sink), std::move(sink.plugin), scope});
  feedBacklogs(parts_.coordinator.current(), {});
  setActivity();
  sinks_.back().sink->onState(parts_.coordinator.current());
}

// Never inside the call that asks.
void EventJournal::refuse(HookSink::Answered answered, Failure why) {
  parts_.loop.post(
      [answered = std::move(answered), why = std::move(why)]() mutable { answered(std::move(why)); });
}

const EventJournal::Entry* EventJournal::find(std::string_view name) const {
  for (const Entry& entry : sinks_)
    if (entry.sink->name() == name) return &entry;
  return nullptr;
}

const EventJournal::Entry* EventJournal::find(std::string_view name, HookSink::Answered& answered) {
  const Entry* found = find(name);
  if (found == nullptr) refuse(std::move(answered), noSuch(name));
  return found;
}

const EventJournal::Entry* EventJournal::findOfEvents(std::string_view name, HookSink::Answered& answered) {
  const Entry* found = find(name, answered);
  if (found == nullptr || found->sink->ofEvents() != nullptr) return found;
  refuse(std::move(answered),
         {Status::Conflict,
          "copy and drop hooks follow the present map, so nothing can be skipped or sent again"});
  return nullptr;
}

void EventJournal::pause(std::string_view sink, HookSink::Answered answered, const std::string& by) {
  if (const Entry* found = find(sink, answered))
    found->sink->pause(complete(*found, "sink_paused", by, std::move(answered)), by);
}

void EventJournal::resume(std::string_view sink, HookSink::Answered answered, const std::string& by) {
  if (const Entry* found = find(sink, answered))
    found->sink->resume(complete(*found, "sink_resumed", by, std::move(answered)), by);
}

void EventJournal::replay(std::string_view sink, EventSeq after, HookSink::Answered answered,
                          const std::string& by) {
  if (const Entry* found = findOfEvents(sink, answered))
    found->sink->ofEvents()->replay(after, complete(*found, "sink_replays", by, std::move(answered)), by);
}

void EventJournal::skip(std::string_view sink, HookSink::Answered answered, const std::string& by) {
  if (const Entry* found = findOfEvents(sink, answered))
    found->sink->ofEvents()->skip(complete(*found, "sink_skips", by, std::move(answered)));
}

void EventJournal::sendAgain(std::string_view sink, OutgoingEvent letter, HookSink::Answered answered,
                             const std::string& by) {
  const Entry* found = findOfEvents(sink, answered);
  if (found == nullptr) return;
  parts_.log.infoBy(by, "sink_sends_again", {{"sink", found->sink->name()}, {"seq", letter.event->seq}});
  found->sink->ofEvents()->sendAgain(std::move(letter),
                                     [plugin = found->plugin, scope = found->scope,
                                      answered = std::move(answered)](Result<SinkStatus> result) mutable {
                                       if (result) describe(result.value(), plugin, scope);
                                       answered(std::move(result));
                                     });
}

void EventJournal::settleLetters(std::string_view sink) {
  const Entry* entry = find(sink);
  if (entry != nullptr && entry->sink->ofEvents() != nullptr) entry->sink->ofEvents()->settleLetters();
}

std::optional<SinkStatus> EventJournal::status(std::string_view sink) const {
  const Entry* entry = find(sink);
  return entry != nullptr ? std::optional(statusOf(*entry)) : std::nullopt;
}

std::optional<Failure> EventJournal::cannotReplace(std::string_view sink,
                                                   std::optional<SinkScope> scope) const {
  const Entry* entry = find(sink);
  if (entry == nullptr) return noSuch(sink);
  if (stopping_) return Failure{Status::Unavailable, kNodeStops};
  if (entry->beingReplaced) return Failure{Status::Conflict, "the sink is being replaced already"};
  if (!scope || *scope == entry->scope) return std::nullopt;
  return Failure{Status::Conflict, "scope = " + std::string(toString(*scope)) +
                                       ": while the node runs it stays " +
                                       std::string(toString(entry->scope))};
}

void EventJournal::replace(NewSink sink, MonotonicTime deadline, HookSink::Answered answered) {
  if (auto why = cannotReplace(sink.rules.name, sink.rules.scope))
    return refuse(std::move(answered), std::move(*why));
  const std::string name = sink.rules.name;
  end(name, deadline, [this, s = std::move(sink), answer = std::move(answered)](Entry& entry) mutable {
    putInPlace(entry, std::move(s), std::move(answer));
  });
}

void EventJournal::remove(std::string_view sink, MonotonicTime deadline, Task done) {
  if (cannotReplace(sink, std::nullopt)) return parts_.loop.post(std::move(done));
  end(sink, deadline, [this, d = std::move(done)](Entry& entry) mutable {
    if (stopping_) {
      std::exchange(entry.stopped, nullptr)();
      return d();
    }
    parts_.log.info("sink_removed", {{"sink", entry.sink->name()}});
    const SinkMeters meters(parts_.metrics, entry.sink->name());  // nobody waits for it any more
    meters.lag.set(0);
    meters.down.set(0);
    meters.active.set(0);
    meters.standby.set(0);
    dispose(*entry.sink);
    sinks_.erase(sinks_.begin() + (&entry - sinks_.data()));
    d();
  });
}

void EventJournal::end(std::string_view name, MonotonicTime deadline, UniqueFunction<void(Entry&)> ended) {
  Entry& entry = known(name);
  entry.beingReplaced = true;
  entry.sink->stop(deadline,
                   lifetime_.guard([this, n = std::string(name), then = std::move(ended)]() mutable {
                     Entry& over = known(n);  // it may have another place: others were removed meanwhile
                     over.beingReplaced = false;
                     then(over);
                   }));
}

void EventJournal::putInPlace(Entry& entry, NewSink sink, HookSink::Answered answered) {
  if (stopping_) {
    answered(Failure{Status::Unavailable, kNodeStops});
    return std::exchange(entry.stopped, nullptr)();
  }
  Plugin plugin = std::move(sink.plugin);
  const std::string by = std::move(sink.by);
  try {
    auto fresh = makeSink(sink);
    if (fresh->ofEvents() != nullptr && entry.sink->ofEvents() != nullptr)
      fresh->ofEvents()->continueFrom(*entry.sink->ofEvents());
    dispose(*entry.sink);
    entry.sink = std::move(fresh);
  } catch (const std::exception& error) {
    parts_.log.error("sink_not_replaced", {{"sink", entry.sink->name()}, {"reason", error.what()}});
    return answered(Failure{Status::Invalid, error.what() + std::string("; the sink is stopped")});
  }
  entry.plugin = std::move(plugin);
  // A reload can turn a sink of events into one with the copy hook, and back.
  if (entry.sink->ofEvents() == nullptr) discardBacklog(entry.sink->name());
  feedBacklogs(parts_.coordinator.current(), {});
  setActivity();
  entry.sink->onState(parts_.coordinator.current());
  entry.sink->whenLoaded(complete(entry, "sink_replaced", by, std::move(answered)));
}

// An instance may wait for its threads and children when it is destroyed. Workers that have too much to do
// leave that to the loop.
void EventJournal::dispose(RunningSink& sink) {
  (void)parts_.workers.tryRun([port = sink.releasePort()] {});
}

// A sink knows neither its plugin nor its scope. What an operator does to it stands in the log.
HookSink::Answered EventJournal::complete(const Entry& entry, std::string_view logged, const std::string& by,
                                          HookSink::Answered answered) {
  return [&log = parts_.log, logged, by, plugin = entry.plugin, scope = entry.scope,
          answered = std::move(answered)](Result<SinkStatus> result) mutable {
    if (result) {
      describe(result.value(), plugin, scope);
      log.infoBy(by, logged, {{"sink", result.value().name}, {"after", result.value().delivered}});
    }
    answered(std::move(result));
  };
}

void EventJournal::fail(std::string_view sink, const std::string& reason) {
  for (const Entry& entry : sinks_)
    if (entry.sink->name() == sink) entry.sink->fail(reason);
}

SinkStatus EventJournal::statusOf(const Entry& entry) const {
  SinkStatus status = entry.sink->status();
  describe(status, entry.plugin, entry.scope);
  return status;
}

std::vector<HookRun> EventJournal::hookRuns() const {
  std::vector<HookRun> out;
  for (const Entry& entry : sinks_)
    if (const HookSink* sink = entry.sink->ofEvents())
      if (auto run = sink->hookRun()) out.push_back(*std::move(run));
  return out;
}

std::vector<SinkProgress> EventJournal::progress() const {
  std::vector<SinkProgress> out;
  for (const Entry& entry : sinks_) {
    const HookSink* sink = entry.sink->ofEvents();
    if (sink == nullptr) continue;
    if (auto one = sink->progress())
      out.push_back(*std::move(one));
    else if (sink->takesOwnOrders())
      out.push_back(inactiveSink(sink->name(), parts_.coordinator.current()));
  }
  return out;
}

std::vector<SinkStatus> EventJournal::statuses() const {
  std::vector<SinkStatus> out;
  for (const Entry& entry : sinks_) out.push_back(statusOf(entry));
  return out;
}

// Only once this node has applied everything of earlier terms does it know where its predecessor stopped.
bool EventJournal::inOffice() const {
  const auto& leader = parts_.coordinator.current().leader;
  return parts_.coordinator.leading() && leader && leader->member == parts_.coordinator.self() &&
         leader->term == parts_.coordinator.membership()->term;
}

void EventJournal::setActivity() {
  const bool leads = inOffice();
  for (const Entry& entry : sinks_)
    if (HookSink* sink = entry.sink->ofEvents()) sink->setActive(entry.scope == SinkScope::Every || leads);
}

void EventJournal::onState(const ClusterState& state, Events events) {
  feedBacklogs(state, events);
  setActivity();
  for (const Entry& entry : sinks_) entry.sink->onState(state);
}

void EventJournal::onRole(Role, Term, MemberId) { setActivity(); }

void EventJournal::stop(MonotonicTime deadline, Task done) {
  stopping_ = true;
  if (sinks_.empty()) return parts_.loop.post(std::move(done));
  auto left = std::make_shared<std::size_t>(sinks_.size());
  auto last = std::make_shared<Task>(std::move(done));
  for (Entry& entry : sinks_) {
    Task stopped = [left, last] {
      if (--*left == 0) (*last)();
    };
    if (entry.beingReplaced)
      entry.stopped = std::move(stopped);
    else
      entry.sink->stop(deadline, std::move(stopped));
  }
}

}  // namespace clusterkit
