#include "cluster/replication/value_history.hpp"

#include <algorithm>
#include <utility>

#include "base/prefix_walk.hpp"
#include "cluster/codec/event_codec.hpp"
#include "cluster/quota/watch_mark.hpp"

namespace clusterkit {

struct ValueHistory::Interest {
  WatchedKeys keys;
  bool registered = false;
  bool used = true;  // The interest was used since the last sweep.
  // No change of these keys is newer than `changed`, and none that was dropped is newer than `dropped`.
  EventSeq changed = {}, dropped = {};
};

namespace {

constexpr std::size_t kBytesBesideAValue = 64;

std::size_t changeWeight(const ValueChange& change) {
  return sizeof(ValueHistory::Change) + change.key.size();
}
std::size_t bytesWeight(const ValueChange& change) {
  return change.bytes ? change.bytes->size() + kBytesBesideAValue : 0;
}

}  // namespace

template <class Use>
void ValueHistory::forInterestsIn(std::string_view key, const Use& use) {
  if (const auto exact = keys_.find(key); exact != keys_.end()) use(*exact->second);
  forEachPrefixOf(key, prefixes_, [&use](const auto& entry) { use(*entry.second); });
}

void ValueHistory::onState(const ClusterState& state,
                           std::span<const std::shared_ptr<const ClusterEvent>> events) {
  const std::lock_guard lock(mutex_);
  if (!hasInterests() && isBeyondWatchMark(state, floor_, kWatchMarkReach)) {
    clear();
    floor_ = EventSeq(state.nextEvent.value - 1);
  } else if (newest_.value + events.size() + 1 != state.nextEvent.value) {
    rebuildFrom(state);
  } else {
    for (const auto& event : events)
      if (const auto* change = std::get_if<ValueChange>(&event->body)) add(event->seq, *change);
  }
  newest_ = EventSeq(state.nextEvent.value - 1);
  trim();
  if (sinceSweep_ >= limits_.interestChanges) forgetIdleInterests();
}

bool ValueHistory::needsNewMark(const ClusterState& state) {
  const std::lock_guard lock(mutex_);
  return hasInterests() && isBeyondWatchMark(state, newest_, kWatchMarkDue);
}

void ValueHistory::clear() {
  changes_.clear();
  withoutBytes_ = changeBytes_ = valueBytes_ = 0;
}

void ValueHistory::rebuildFrom(const ClusterState& state) {
  static const std::size_t kValueChange = EventBody(ValueChange()).index();
  clear();
  const std::uint64_t kept = std::min(state.events.size(), limits_.changeBytes / sizeof(Change));
  floor_ = EventSeq(state.nextEvent.value - 1 - kept);
  for (Interests* interests : {&keys_, &prefixes_})
    for (auto& [text, interest] : *interests) interest->changed = interest->dropped = floor_;
  for (EventSeq seq(floor_.value + 1); seq < state.nextEvent; ++seq.value)
    if (state.events.typeOf(seq) == kValueChange)
      add(seq, std::get<ValueChange>(decodeEvent(state.events.recordOf(seq)).body));
}

void ValueHistory::add(EventSeq seq, ValueChange change) {
  forInterestsIn(change.key, [seq](Interest& interest) { interest.changed = seq; });
  changeBytes_ += changeWeight(change);
  valueBytes_ += bytesWeight(change);
  changes_.push_back({seq, std::move(change)});
  ++sinceSweep_;
}

void ValueHistory::trim() {
  while (changeBytes_ > limits_.changeBytes) {
    const Change& oldest = changes_.front();
    floor_ = oldest.seq;
    forInterestsIn(oldest.change.key, [this](Interest& interest) { interest.dropped = floor_; });
    changeBytes_ -= changeWeight(oldest.change);
    valueBytes_ -= bytesWeight(oldest.change);
    changes_.pop_front();
    if (withoutBytes_ > 0) --withoutBytes_;
  }
  while (valueBytes_ > limits_.valueBytes) {
    ValueChange& change = changes_[withoutBytes_++].change;
    valueBytes_ -= bytesWeight(change);
    change.bytes.reset();
  }
}

// An interest survives one sweep unused, because a client that polls holds none between two requests.
void ValueHistory::forgetIdleInterests() {
  sinceSweep_ = 0;
  for (Interests* interests : {&keys_, &prefixes_})
    std::erase_if(*interests, [](const auto& entry) {
      return !std::exchange(entry.second->used, false) && entry.second.use_count() == 1;
    });
}

std::shared_ptr<ValueHistory::Interest> ValueHistory::follow(const WatchedKeys& keys) {
  const std::lock_guard lock(mutex_);
  Interests& interests = keys.isPrefix ? prefixes_ : keys_;
  if (const auto known = interests.find(keys.text); known != interests.end()) {
    known->second->used = true;
    return known->second;
  }
  const bool hasRoom = keys_.size() + prefixes_.size() < limits_.interests;
  auto interest = std::make_shared<Interest>(Interest{keys, hasRoom, true, newest_, floor_});
  if (hasRoom) interests.emplace(keys.text, interest);
  return interest;
}

ValueHistory::Reading ValueHistory::read(Interest& interest, const ClusterState& state, EventSeq after,
                                         std::size_t bytes) {
  const std::lock_guard lock(mutex_);
  interest.used = true;
  Reading reading{false, {}, std::max(after, std::min(newest_, EventSeq(state.nextEvent.value - 1)))};
  const EventSeq last = std::min(reading.upTo, interest.registered ? interest.changed : newest_);
  if (last <= after) return reading;
  if (after < (interest.registered ? interest.dropped : floor_)) return {true};
  auto at = std::partition_point(changes_.begin(), changes_.end(),
                                 [after](const Change& kept) { return kept.seq <= after; });
  for (std::size_t taken = 0; at != changes_.end() && at->seq <= last; ++at) {
    if (!interest.keys.covers(at->change.key)) continue;
    if (taken > bytes && at->change.version != reading.changes.back().change.version) {
      reading.upTo = reading.changes.back().seq;
      break;
    }
    taken += changeWeight(at->change) + at->change.size;
    reading.changes.push_back(*at);
  }
  return reading;
}

}  // namespace clusterkit
