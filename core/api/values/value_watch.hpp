// Produces the items of one watch: first the present values, then each change.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "api/values/watch_cursor.hpp"
#include "cluster/codec/event_lines.hpp"
#include "cluster/replication/value_history.hpp"
#include "http/common/message.hpp"
#include "http/server/interest.hpp"

namespace clusterkit::http {

// Returns the watch item for a `value_change` event. The event must carry the value's bytes.
std::string changeItem(const ClusterEvent& event);

// Returns WatchCursor::cluster for this state. An old copy of a data directory uses event numbers a second
// time, so it counts as another cluster.
inline ClusterId historyIdOf(const ClusterState& state, std::uint64_t oldCopy) {
  return ClusterId(state.facts->id.value ^ oldCopy);
}

// One watcher's progress. Use it only on the HTTP loop.
class ValueWatch {
 public:
  // `items` caches changeItem() for all watchers. `items` and `history` must outlive this object.
  ValueWatch(ValueHistory& history, EventLines& items, WatchedKeys keys, WatchCursor cursor);

  enum class Stop : std::uint8_t { AtEnd, Midway };
  // Receives one item; `change` names its kind. During the call, cursor() is the position after the item.
  using Take = std::function<void(std::string_view change, Body json)>;
  // Passes about `bytes` of items to `take`, in order. The changes of one command are never split. Returns
  // Midway if `bytes` are used up, in which case more items may be ready.
  // `oldCopy` is Lineage::oldCopy; the watch begins again when that changes.
  Stop advance(const ClusterState& state, std::size_t bytes, const Take& take, std::uint64_t oldCopy = 0);

  // These two do the work of their namesakes in Waiting.
  void describe(Interest& interest) const;
  void skip(const QuietSpan& quiet);

  // During a call of `take`, returns true if the watcher's keys after this item are a state that the cluster
  // has had: the item is `synced`, or the last change of a later command.
  bool isConsistent() const { return cursor_.synced && !insideCommand_; }

  std::string cursor() const { return textOf(cursor_, keys_); }

 private:
  struct Turn;
  bool sendChanges(Turn& turn);
  void sendCurrentValues(Turn& turn);

  ValueHistory& history_;
  EventLines& items_;
  WatchedKeys keys_;
  WatchCursor cursor_;
  ClusterId advancedIn_;  // This is the cluster of the last advance().
  bool insideCommand_ = false;
  std::shared_ptr<ValueHistory::Interest> interest_;
};

}  // namespace clusterkit::http
