// The latest changes of values, for watchers. Each node has its own: it is the `value_change` events of the journal, read
// once, with the bytes that were written. Both are bounded: changes by their weight, and the bytes apart from them, so that a
// few large values push out no changes.
//
// A watcher registers its keys as an Interest. The history notes for each the newest change, and the newest one that it has
// dropped. So a look at quiet keys takes constant time, and misses nothing however much is written to other keys.
//
// Thread-safe, under one lock.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit {

struct WatchedKeys {
  std::string text;
  bool isPrefix = true;  // otherwise it is the one key

  bool covers(std::string_view key) const { return isPrefix ? key.starts_with(text) : key == text; }
};

class ValueHistory {
 public:
  struct Limits {
    std::size_t changeBytes = 4 * 1024 * 1024;
    std::size_t valueBytes = 16 * 1024 * 1024;
    std::size_t interests = 32768;  // a further one works, without the two advantages
    // An interest that nobody holds or uses is forgotten after one to two times so many changes.
    std::size_t interestChanges = 131072;
  };
  struct Change {
    EventSeq seq;
    ValueChange change;  // its bytes are null when they are not kept any more
  };
  struct Reading {
    bool lost = false;  // a change that was asked for is not kept any more; the rest is empty
    std::vector<Change> changes = {};
    EventSeq upTo = {};  // the last event that was looked at
  };
  struct Interest;

  ValueHistory() : ValueHistory(Limits()) {}
  explicit ValueHistory(Limits limits) : limits_(limits) {}

  // After each publication. Where events are missing, as after a snapshot, it begins anew with those of the state.
  void onState(const ClusterState& state, std::span<const std::shared_ptr<const ClusterEvent>> events);

  std::shared_ptr<Interest> follow(const WatchedKeys& keys);  // never null
  // The changes behind `after` that `state` has. It ends early behind about `bytes`, but never inside of a command.
  Reading read(Interest& interest, const ClusterState& state, EventSeq after, std::size_t bytes);

 private:
  using Interests = std::map<std::string, std::shared_ptr<Interest>, std::less<>>;

  void beginAnew(const ClusterState& state);
  void add(EventSeq seq, ValueChange change);
  void trim();
  void forgetIdleInterests();
  template <class Use>
  void forInterestsIn(std::string_view key, const Use& use);

  const Limits limits_;
  std::mutex mutex_;
  std::deque<Change> changes_;  // all behind `floor_` and up to `newest_`
  EventSeq floor_, newest_;
  std::size_t withoutBytes_ = 0;  // so many of the oldest changes have lost theirs
  std::size_t changeBytes_ = 0, valueBytes_ = 0;
  Interests keys_, prefixes_;
  std::size_t sinceSweep_ = 0;  // changes
};

}  // namespace clusterkit
