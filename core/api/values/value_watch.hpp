// What one watcher of values gets next: the present values, then each change. HTTP loop only.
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

namespace clusterkit::http {

// The item of a watch for an event `value_change` that has its bytes.
std::string changeItem(const ClusterEvent& event);

class ValueWatch {
 public:
  // `items` writes changeItem() once for all watchers. It outlives this object, as `history` does.
  ValueWatch(ValueHistory& history, EventLines& items, WatchedKeys keys, WatchCursor cursor);

  enum class Stop : std::uint8_t { AtEnd, Midway };
  // `change` is the item's word. During the call, cursor() is the place behind the item.
  using Take = std::function<void(std::string_view change, Body json)>;
  // Gives items in order: about `bytes` of them, but all changes of one command together.
  Stop advance(const ClusterState& state, std::size_t bytes, const Take& take);

  std::string cursor() const { return textOf(cursor_, keys_); }

 private:
  struct Turn;
  bool giveChanges(Turn& turn);
  void givePresent(Turn& turn);

  ValueHistory& history_;
  EventLines& items_;
  WatchedKeys keys_;
  WatchCursor cursor_;
  std::shared_ptr<ValueHistory::Interest> interest_;
};

}  // namespace clusterkit::http
