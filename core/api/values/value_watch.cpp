#include "api/values/value_watch.hpp"

#include <algorithm>
#include <utility>

#include "api/common/subjects.hpp"
#include "api/values/value_json.hpp"
#include "base/api_states.hpp"

namespace clusterkit::http {
namespace {

JsonText itemOf(std::string_view change) {
  JsonText json;
  json.beginObject().field("change", change);
  return json;
}

// Fills in the bytes of `change` from the state if the history has lost them. Returns false if the state no
// longer has that version.
bool completeBytes(ValueChange& change, const ClusterState& state) {
  if (change.kind == ValueChange::Kind::Deleted || change.bytes) return true;
  const StoredValue* present = state.findValue(change.key);
  if (present == nullptr || present->version != change.version) return false;
  change.bytes = present->bytes.pointer();
  return true;
}

}  // namespace

std::string changeItem(const ClusterEvent& event) {
  const auto& change = std::get<ValueChange>(event.body);
  JsonText json = itemOf(toString(change.kind));
  json.field("key", change.key).field("version", change.version);
  if (change.bytes) writeValueBytes(json, *change.bytes);
  if (change.expired) json.flag("expired", true);
  return json.endObject().take();
}

// One call of advance().
struct ValueWatch::Turn {
  const ClusterState& state;
  const Take& take;
  std::size_t room;  // bytes

  EventSeq newest() const { return EventSeq(state.nextEvent.value - 1); }
  void give(std::string_view change, Body json) {
    room -= std::min(room, json.view().size());
    take(change, std::move(json));
  }
};

ValueWatch::ValueWatch(ValueHistory& history, EventLines& items, WatchedKeys keys, WatchCursor cursor)
    : history_(history),
      items_(items),
      keys_(std::move(keys)),
      cursor_(std::move(cursor)),
      interest_(history.follow(keys_)) {}

ValueWatch::Stop ValueWatch::advance(const ClusterState& state, std::size_t bytes, const Take& take,
                                     std::uint64_t oldCopy) {
  const ClusterId history = historyIdOf(state, oldCopy);
  advancedIn_ = state.facts->id;
  Turn turn{state, take, bytes};
  if (cursor_.cluster != history || !sendChanges(turn)) {
    cursor_ = {history, turn.newest(), false, {}};
    turn.give(toString(WatchMarker::Reset), itemOf(toString(WatchMarker::Reset)).endObject().take());
  }
  // If the cursor is not at the newest event, this node lags behind it, or its history is about to get the
  // newest changes.
  if (!cursor_.synced && cursor_.last == turn.newest()) sendCurrentValues(turn);
  return turn.room == 0 ? Stop::Midway : Stop::AtEnd;
}

// Until it is synced, a watch may be waiting for the history to reach the state, whatever keys have changed.
void ValueWatch::describe(Interest& interest) const {
  if (!cursor_.synced) return;
  (keys_.isPrefix ? interest.prefixes : interest.subjects).push_back(subjectOf(Topic::Value, keys_.text));
}

void ValueWatch::skip(const QuietSpan& quiet) {
  if (cursor_.synced) cursor_.last = EventSeq(quiet.pass({advancedIn_.value, cursor_.last.value}));
}

// Returns false if a change is no longer available.
bool ValueWatch::sendChanges(Turn& turn) {
  if (!cursor_.synced && cursor_.given.empty()) cursor_.last = std::max(cursor_.last, turn.newest());
  while (turn.room > 0 && cursor_.last < turn.newest()) {
    ValueHistory::Reading reading = history_.read(*interest_, turn.state, cursor_.last, turn.room);
    if (reading.lost) return false;
    const bool reachedEnd = reading.changes.empty();
    if (!cursor_.synced)  // later keys are sent as present values
      std::erase_if(reading.changes, [this](const auto& kept) { return kept.change.key > cursor_.given; });
    // All bytes are found before any change is sent, so that no watcher gets half a transaction.
    for (auto& kept : reading.changes)
      if (!completeBytes(kept.change, turn.state)) return false;
    for (std::size_t i = 0; i < reading.changes.size(); ++i) {
      auto& [seq, change] = reading.changes[i];
      insideCommand_ =
          i + 1 < reading.changes.size() && reading.changes[i + 1].change.version == change.version;
      const std::string_view word = toString(change.kind);
      ClusterEvent event;
      event.seq = cursor_.last = seq;
      event.body = std::move(change);
      turn.give(word, items_.line(event));
    }
    cursor_.last = reading.upTo;
    if (reachedEnd) break;
  }
  return true;
}

void ValueWatch::sendCurrentValues(Turn& turn) {
  const auto& values = turn.state.values;
  for (auto at = cursor_.given.empty() ? values.from(keys_.text) : values.after(cursor_.given);
       at && keys_.covers(at->key); ++at) {
    if (turn.room == 0) return;
    JsonText json = itemOf(toString(WatchMarker::Present));
    writeValueBytes(json.field("key", at->key).field("version", at->value.version), at->value.bytes);
    cursor_.given = at->key;
    turn.give(toString(WatchMarker::Present), json.endObject().take());
  }
  cursor_.synced = true;
  cursor_.given.clear();
  turn.give(toString(WatchMarker::Synced), itemOf(toString(WatchMarker::Synced)).endObject().take());
}

}  // namespace clusterkit::http
