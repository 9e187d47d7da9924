#include "events/sink_roster.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "events/local_cursor.hpp"

namespace clusterkit {

SinkRoster::SinkRoster(Parts parts, std::vector<SinkRules> sinks)
    : parts_(std::move(parts)),
      sinks_(std::move(sinks)),
      missing_(parts_.loop, parts_.log, parts_.backlogs, [this] { store(); }) {
  parts_.coordinator.addObserver(*this);
  parts_.store.getMeta(kSinkRosterName, lifetime_.guard([this](Result<std::optional<std::string>> value) {
    if (!value) parts_.log.warn("sinks_not_listed", {{"reason", value.failure().text}});
    loaded(value ? value.value().value_or("") : "");
  }));
}

void SinkRoster::loaded(std::string roster) {
  stored_ = std::move(roster);
  former_.emplace();
  std::vector<RosterEntry> gone;
  for (RosterEntry& entry : parseRoster(stored_)) {
    const auto now = std::ranges::find(sinks_, entry.rules.name, &SinkRules::name);
    if (now == sinks_.end())
      gone.push_back(std::move(entry));
    else if (entry.rules.scope == SinkScope::Every && now->scope == SinkScope::Leader)
      awaitLeader(std::move(entry.rules));
    else
      former_->push_back(std::move(entry.rules));
  }
  for (RosterEntry& entry : gone) keep(std::move(entry), [] {});
  missing_.onState(parts_.coordinator.current(), {}, hasStarted());
  keepUnlistedBacklogs();
  parts_.onChange();
  compare();
}

// A cursor that cannot be read counts as 0, so that no event is released for it.
void SinkRoster::readLocalCursor(const std::string& sink,
                                 std::function<void(std::optional<SinkCursor>)> use) {
  const auto cursor = std::make_shared<LocalCursor>(parts_.store, sink);
  cursor->load(lifetime_.guard([this, cursor, use = std::move(use)](Result<std::optional<SinkCursor>> found) {
    if (!found) parts_.log.warn("sinks_not_listed", {{"reason", found.failure().text}});
    use(found ? found.value() : SinkCursor());
  }));
}

bool SinkRoster::isConfigured(const std::string& sink) const {
  return std::ranges::contains(sinks_, sink, &SinkRules::name);
}

// Copy hooks follow the present map, so nothing waits for them.
void SinkRoster::keep(RosterEntry entry, std::function<void()> done) {
  if (entry.rules.copies()) return done();
  const std::string name = entry.rules.name;
  missing_.add(std::move(entry));
  readLocalCursor(name, [this, name, done = std::move(done)](const std::optional<SinkCursor>& cursor) {
    missing_.setLocalCursor(name, cursor ? std::optional(cursor->delivered) : std::nullopt);
    done();
  });
}

void SinkRoster::addBacklogs(std::vector<std::string> names) {
  backlogsOnDisk_ = std::move(names);
  if (former_) keepUnlistedBacklogs();
}

void SinkRoster::keepUnlistedBacklogs() {
  for (const std::string& name : std::exchange(backlogsOnDisk_, {}))
    readLocalCursor(name, [this, name](const std::optional<SinkCursor>& cursor) {
      if (isConfigured(name) || missing_.has(name)) return;
      SinkRules rules;
      rules.name = name;
      rules.scope = cursor ? SinkScope::Every : SinkScope::Leader;
      keep({std::move(rules)}, [] {});
    });
}

void SinkRoster::add(const SinkRules& sink) {
  sinks_.push_back(sink);
  welcomeBack(sink);
}

void SinkRoster::welcomeBack(const SinkRules& sink) {
  auto former = missing_.release(sink.name);
  if (!former) return;
  if (sink.copies())
    parts_.backlogs.discard(sink.name);
  else if (former_ && former->scope == SinkScope::Every && sink.scope == SinkScope::Leader)
    awaitLeader(*std::move(former));
}

void SinkRoster::remove(const SinkRules& sink, std::function<void(std::optional<std::uint64_t>)> done) {
  std::erase_if(sinks_, [&sink](const SinkRules& one) { return one.name == sink.name; });
  RosterEntry entry{sink};
  if (former_) {
    // A sink that no leader has taken over still has its local cursor.
    const auto pending = std::ranges::find(*former_, sink.name, &SinkRules::name);
    if (pending != former_->end()) {
      entry.rules.scope = pending->scope;
      former_->erase(pending);
    }
  }
  keep(std::move(entry), [this, name = sink.name, done = std::move(done)] {
    done(missing_.has(name) ? std::optional(missing_.countWaiting(name)) : std::nullopt);
  });
}

void SinkRoster::update(std::vector<SinkRules> sinks) {
  sinks_ = std::move(sinks);
  for (const SinkRules& sink : sinks_) welcomeBack(sink);
  compare();
  store();
}

void SinkRoster::retire(const std::string& sink, const std::string& by, CallHandler done) {
  if (missing_.retire(sink, by)) return store(std::move(done));
  done(failed(Status::NotFound,
              isConfigured(sink) ? "sink '" + sink + "' has a section; remove it, and reload the node first"
                                 : "this node keeps no events for a sink '" + sink + "'"));
}

void SinkRoster::store(CallHandler done) {
  if (!former_) return done ? done(failed(Status::Unavailable, "the node is starting")) : void();
  parts_.onChange();
  std::vector<RosterEntry> listed = missing_.entries();
  for (const SinkRules& sink : sinks_) {
    const auto pending = std::ranges::find(*former_, sink.name, &SinkRules::name);
    listed.push_back({pending != former_->end() ? *pending : sink});
  }
  const std::string text = rosterText(listed);
  if (std::exchange(stored_, text) == text && !done) return;
  parts_.store.putMeta(kSinkRosterName, text,
                       [&log = parts_.log, done = std::move(done)](CallOutcome outcome) mutable {
                         if (!outcome.ok()) log.warn("sinks_not_listed", {{"reason", outcome.text}});
                         if (done) done(std::move(outcome));
                       });
}

void SinkRoster::onState(const ClusterState& state, Events events) {
  missing_.onState(state, events, hasStarted());
  if (compared_ && former_ && former_->empty()) return;
  for (const SinkRules& sink : sinks_)
    if (const SinkCursor* cursor = state.sinkCursors.find(sink.name))
      leaderStarts_.emplace(sink.name, cursor->delivered);
  compare();
}

void SinkRoster::awaitLeader(SinkRules former) {
  const std::string name = former.name;
  former_->push_back(std::move(former));
  readLocalCursor(name, [this, name](const std::optional<SinkCursor>& cursor) {
    localAtStart_[name] = cursor.value_or(SinkCursor());
    compare();
  });
}

// A replicated cursor that is not beyond the local one and does not change may be left from an earlier time
// with scope = leader.
bool SinkRoster::leaderHasTakenOver(const std::string& sink) {
  const SinkCursor* found = parts_.coordinator.current().sinkCursors.find(sink);
  const auto shared = found != nullptr ? std::optional(*found) : std::nullopt;
  if (sharedAtStart_.try_emplace(sink, shared).first->second != shared) return true;
  const std::optional<SinkCursor>& local = localAtStart_[sink];
  return shared && local && shared->delivered > local->delivered;
}

bool SinkRoster::hasStarted() const {
  if (compared_) return true;
  const NodeRecord* node = parts_.coordinator.current().findNode(parts_.self.member);
  return node != nullptr && parts_.self.of(node->spec);
}

void SinkRoster::compare() {
  if (!former_ || !hasStarted()) return;
  std::erase_if(*former_, [this](const SinkRules& former) {
    const auto now = std::ranges::find(sinks_, former.name, &SinkRules::name);
    if (now == sinks_.end() || former.scope == SinkScope::Leader || now->scope == SinkScope::Every)
      return true;
    const auto start = leaderStarts_.find(former.name);
    if (!leaderHasTakenOver(former.name) || start == leaderStarts_.end()) return false;
    reportSkipped(former, start->second);
    return true;
  });
  compared_ = true;
  store();
}

void SinkRoster::reportSkipped(const SinkRules& sink, EventSeq upTo) {
  readLocalCursor(sink.name, [this, sink, upTo](const std::optional<SinkCursor>& cursor) {
    const EventSeq after = cursor ? cursor->delivered : upTo;
    const std::uint64_t count = waitingEvents(parts_.coordinator.current(), sink, after, upTo).count;
    if (count == 0) return;
    parts_.log.warn("sink_events_abandoned",
                    {{"sink", sink.name},
                     {"events", count},
                     {"after", after},
                     {"reason",
                      "the sink now has scope = leader, and the leader's cursor is beyond these events; they "
                      "have arrived only if another node has delivered them"}});
  });
}

}  // namespace clusterkit
