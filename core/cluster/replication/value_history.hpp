// The latest changes of values, for watchers. Each node builds its own history from the `value_change`
// events, which it decodes once, and keeps the written bytes with them. The changes and their bytes have
// separate limits, so a few large values cannot evict changes.
//
// A watcher registers its keys as an Interest. For each Interest, the history tracks the newest change and
// the newest dropped change. Checking idle keys therefore takes constant time, and loses nothing however much
// is written to other keys.
//
// The history is empty, and costs nothing, while this node has no Interest and no cursor of another node can
// need it (quota/watch_mark.hpp).
//
// ValueHistory is thread-safe. One mutex guards all of it.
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
  bool isPrefix = true;  // If this is false, `text` is a single key.

  bool covers(std::string_view key) const { return isPrefix ? key.starts_with(text) : key == text; }
};

class ValueHistory {
 public:
  struct Limits {
    std::size_t changeBytes = 4 * 1024 * 1024;
    std::size_t valueBytes = 16 * 1024 * 1024;
    // An Interest beyond this many still works, but is not tracked. Its reads scan the changes, and writes to
    // other keys can make it lose its position.
    std::size_t interests = 32768;
    // An Interest that nobody holds or uses is forgotten after one to two times this many changes.
    std::size_t interestChanges = 131072;
  };
  struct Change {
    EventSeq seq;
    ValueChange change;  // Its bytes are null once they are no longer kept.
  };
  struct Reading {
    // `lost` is true if a requested change may no longer be kept. The other fields are then empty.
    bool lost = false;
    std::vector<Change> changes = {};
    EventSeq upTo = {};  // This is the last event that was examined.
  };
  struct Interest;

  ValueHistory() : ValueHistory(Limits()) {}
  explicit ValueHistory(Limits limits) : limits_(limits) {}

  // Call this after each publication. If events are missing, as after a snapshot, the history is rebuilt from
  // the events in `state`.
  void onState(const ClusterState& state, std::span<const std::shared_ptr<const ClusterEvent>> events);

  // Returns the Interest for `keys`, which is never null. Watchers of the same keys share one.
  std::shared_ptr<Interest> follow(const WatchedKeys& keys);
  // Returns the changes of the Interest's keys after `after`, up to the last event of `state`. It stops early
  // after about `bytes`, but never within one command.
  Reading read(Interest& interest, const ClusterState& state, EventSeq after, std::size_t bytes);

  // Returns true if this node has watchers, or had some recently, and should renew the mark of `state`.
  bool needsNewMark(const ClusterState& state);

 private:
  using Interests = std::map<std::string, std::shared_ptr<Interest>, std::less<>>;

  bool hasInterests() const { return !keys_.empty() || !prefixes_.empty(); }
  void clear();
  void rebuildFrom(const ClusterState& state);
  void add(EventSeq seq, ValueChange change);
  void trim();
  void forgetIdleInterests();
  template <class Use>
  void forInterestsIn(std::string_view key, const Use& use);

  const Limits limits_;
  std::mutex mutex_;
  std::deque<Change> changes_;  // It has every change after `floor_`, up to `newest_`.
  EventSeq floor_, newest_;
  std::size_t withoutBytes_ = 0;  // This many of the oldest changes have lost their bytes.
  std::size_t changeBytes_ = 0, valueBytes_ = 0;
  Interests keys_, prefixes_;
  std::size_t sinceSweep_ = 0;  // This counts the changes since idle interests were last forgotten.
};

}  // namespace clusterkit
