#include "events/sink_roster.hpp"

#include <algorithm>
#include <sstream>
#include <utility>

#include "events/delivery_schedule.hpp"

namespace clusterkit {
namespace {

constexpr std::uint64_t kMaxInspectedEvents = 20'000;  // This bounds one turn of the loop.

std::string rosterText(const std::vector<SinkRules>& sinks) {
  std::string text;
  for (const SinkRules& sink : sinks) {
    text.append(sink.name).append(" ").append(toString(sink.scope));
    for (const std::string& type : sink.delivery.types) text.append(" ").append(type);
    for (const std::string& item : sink.delivery.subjects.items()) text.append(" ").append(item);
    text += '\n';
  }
  return text;
}

std::vector<SinkRules> parseRoster(const std::string& text) {
  std::vector<SinkRules> sinks;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    SinkRules& sink = sinks.emplace_back();
    std::istringstream words(line);
    std::string word;
    if (words >> sink.name >> word && word == toString(SinkScope::Leader)) sink.scope = SinkScope::Leader;
    while (words >> word)
      if (!sink.delivery.subjects.add(word)) sink.delivery.types.insert(word);
  }
  return sinks;
}

// Counts the sink's events in (after, upTo]. An event whose type is not known any more counts too.
std::uint64_t countWaiting(const ClusterState& state, const SinkRules& sink, EventSeq after, EventSeq upTo) {
  if (upTo <= after) return 0;
  std::uint64_t count = upTo.value - after.value;
  if (sink.delivery.types.empty()) return count;
  const DeliverySchedule filter(sink.delivery);
  for (EventSeq seq(upTo.value - std::min(count, kMaxInspectedEvents) + 1); seq <= upTo; ++seq.value)
    if (state.events.contains(seq) && !filter.wants(state, seq)) --count;
  return count;
}

}  // namespace

bool rosterLists(const std::string& roster, const std::string& sink, SinkScope scope) {
  return std::ranges::any_of(parseRoster(roster), [&](const SinkRules& listed) {
    return listed.name == sink && listed.scope == scope;
  });
}

SinkRoster::SinkRoster(StorePort& store, Coordinator& coordinator, Log& log, NodeRun self,
                       std::vector<SinkRules> sinks)
    : store_(store), coordinator_(coordinator), log_(log), self_(self), sinks_(std::move(sinks)) {
  coordinator_.addObserver(*this);
  read(kSinkRosterName, [this](const std::optional<std::string>& roster) {
    stored_ = roster.value_or("");
    former_ = parseRoster(stored_);
    for (const SinkRules& sink : sinks_) {
      if (sink.scope != SinkScope::Leader || !rosterLists(stored_, sink.name, SinkScope::Every)) continue;
      read(nameOfLocalCursor(sink.name), [this, name = sink.name](const std::optional<std::string>& text) {
        localAtStart_[name] = decodeCursor(text.value_or("")).value_or(SinkCursor());
        compare();
      });
    }
    compare();
  });
}

void SinkRoster::read(std::string_view name, std::function<void(std::optional<std::string>)> use) {
  store_.getMeta(std::string(name),
                 lifetime_.guard([this, use = std::move(use)](Result<std::optional<std::string>> value) {
                   if (!value) log_.warn("sinks_not_listed", {{"reason", value.failure().text}});
                   use(value ? value.value() : std::nullopt);
                 }));
}

void SinkRoster::update(std::vector<SinkRules> sinks) {
  sinks_ = std::move(sinks);
  if (compared_) compare();
}

void SinkRoster::store() {
  if (!former_) return;
  std::vector<SinkRules> listed = sinks_;
  for (SinkRules& sink : listed)
    if (const auto pending = std::ranges::find(*former_, sink.name, &SinkRules::name);
        pending != former_->end())
      sink = *pending;
  const std::string text = rosterText(listed);
  if (std::exchange(stored_, text) == text) return;
  store_.putMeta(kSinkRosterName, text, [&log = log_](const CallOutcome& outcome) {
    if (!outcome.ok()) log.warn("sinks_not_listed", {{"reason", outcome.text}});
  });
}

void SinkRoster::onState(const ClusterState& state, Events) {
  if (compared_ && former_ && former_->empty()) return;
  for (const SinkRules& sink : sinks_)
    if (const SinkCursor* cursor = state.sinkCursors.find(sink.name))
      leaderStarts_.emplace(sink.name, cursor->delivered);
  compare();
}

// A replicated cursor that is not beyond the local one and does not change may be left from an earlier time
// with scope = leader.
bool SinkRoster::leaderHasTakenOver(const std::string& sink) {
  const SinkCursor* found = coordinator_.current().sinkCursors.find(sink);
  const auto shared = found != nullptr ? std::optional(*found) : std::nullopt;
  if (sharedAtStart_.try_emplace(sink, shared).first->second != shared) return true;
  const std::optional<SinkCursor>& local = localAtStart_[sink];
  return shared && local && shared->delivered > local->delivered;
}

void SinkRoster::compare() {
  const NodeRecord* node = coordinator_.current().findNode(self_.member);
  const bool started = compared_ || (node != nullptr && self_.of(node->spec));
  if (!former_ || !started) return;
  std::erase_if(*former_, [this](const SinkRules& former) {
    const auto now = std::ranges::find(sinks_, former.name, &SinkRules::name);
    if (now == sinks_.end()) {
      reportRemoved(former, [](std::uint64_t) {});
    } else if (former.scope == SinkScope::Every && now->scope == SinkScope::Leader) {
      const auto start = leaderStarts_.find(former.name);
      if (!leaderHasTakenOver(former.name) || start == leaderStarts_.end()) return false;
      report(former, start->second,
             "the sink now has scope = leader, and the leader's cursor is beyond these events; they have "
             "arrived only if another node has delivered them",
             [](std::uint64_t) {});
    }
    return true;
  });
  compared_ = true;
  store();
}

void SinkRoster::reportRemoved(const SinkRules& sink, const std::function<void(std::uint64_t)>& done) {
  if (sink.copies()) return done(0);
  report(sink, EventSeq(coordinator_.current().nextEvent.value - 1), "the sink was removed or renamed", done);
}

void SinkRoster::report(const SinkRules& sink, EventSeq upTo, const char* reason,
                        const std::function<void(std::uint64_t)>& done) {
  const auto reportFrom = [this, sink, upTo, reason, done](EventSeq after) {
    const std::uint64_t count = countWaiting(coordinator_.current(), sink, after, upTo);
    if (count != 0)
      log_.warn("sink_events_abandoned",
                {{"sink", sink.name}, {"events", count}, {"after", after}, {"reason", reason}});
    done(count);
  };
  if (sink.scope == SinkScope::Leader) {
    const SinkCursor* cursor = coordinator_.current().sinkCursors.find(sink.name);
    return reportFrom(cursor != nullptr ? cursor->delivered : upTo);
  }
  read(nameOfLocalCursor(sink.name), [reportFrom, upTo](const std::optional<std::string>& text) {
    const auto cursor = decodeCursor(text.value_or(""));
    reportFrom(cursor ? cursor->delivered : upTo);
  });
}

}  // namespace clusterkit
