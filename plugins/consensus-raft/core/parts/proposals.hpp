// Tracks the clients' writes until they have an outcome. A command is first gathered with others. Once it is
// in the log, its handle is pending until the entry is applied, and leaves exactly once. It lives as long as
// the node, because a committed entry succeeds even after the leadership has ended. It is for one thread at
// a time, and does not fail.
#pragma once

#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "events.hpp"
#include "ready.hpp"

namespace clusterkit::raft {

class Proposals {
 public:
  std::size_t gathered() const { return gathered_.size(); }
  std::size_t pending() const { return pending_.size(); }

  void gather(const Propose& event) {
    for (std::size_t i = 0; i < event.commands.size(); ++i)
      gathered_.push_back({event.commands[i], Handle{event.first.value + i}});
  }

  // Calls take(Bytes&&, Handle) for each gathered command in order. `take` must refuse or track the handle,
  // and must not gather. The buffer keeps its capacity.
  template <class Take>
  void drain(const Take& take) {
    for (Gathered& each : gathered_) take(std::move(each.command), each.handle);
    gathered_.clear();
  }

  // `index` must be above all pending indexes.
  void track(LogIndex index, Handle handle) { pending_.push_back({index, handle}); }

  void finishApplied(LogIndex applied, Ready& ready) {
    while (!pending_.empty() && pending_.front().index <= applied) {
      ready.finish(pending_.front().handle, OutcomeCode::Ok, pending_.front().index);
      pending_.pop_front();
    }
  }

  // Removes the newest proposal if its index is above `commit`.
  std::optional<Handle> takeUncommitted(LogIndex commit) {
    if (pending_.empty() || pending_.back().index <= commit) return std::nullopt;
    const Handle handle = pending_.back().handle;
    pending_.pop_back();
    return handle;
  }

 private:
  struct Gathered {
    Bytes command;
    Handle handle;
  };
  struct Pending {
    LogIndex index;
    Handle handle;
  };

  std::vector<Gathered> gathered_;
  std::deque<Pending> pending_;
};

}  // namespace clusterkit::raft
