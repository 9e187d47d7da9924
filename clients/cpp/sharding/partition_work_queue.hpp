// Spreads a store's work on entire partitions over the turns of its loop.
#pragma once

#include <functional>
#include <set>
#include <utility>

#include "base/lifetime.hpp"
#include "placement/partition_id.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

// PartitionWorkQueue holds the partitions that may have to be copied, marked or dropped. Such work waits for
// the application's disk, so one partition runs per turn of the loop, and thousands of them delay neither
// writes nor heartbeats. The lowest partition runs first. Use the object on the store's loop.
class PartitionWorkQueue {
 public:
  // `work` never runs inside a call of this object, nor after its destruction. It may call add() and clear().
  PartitionWorkQueue(EventLoop& loop, std::function<void(PartitionId)> work)
      : loop_(loop), work_(std::move(work)) {}

  // A partition that is already queued runs only once.
  void add(PartitionId partition) {
    queued_.insert(partition);
    if (!std::exchange(isPosted_, true)) postNext();
  }
  void clear() { queued_.clear(); }

 private:
  void postNext() {
    loop_.post(lifetime_.guard([this] {
      isPosted_ = !queued_.empty();
      if (!isPosted_) return;
      work_(queued_.extract(queued_.begin()).value());
      postNext();
    }));
  }

  EventLoop& loop_;
  const std::function<void(PartitionId)> work_;
  std::set<PartitionId> queued_;
  bool isPosted_ = false;
  Lifetime lifetime_;
};

}  // namespace clusterkit
