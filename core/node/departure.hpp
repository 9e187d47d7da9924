// A planned stop that takes the node out of the cluster first: drained, its vote given up, seen as left by
// all; or one that only announces itself. Everything [loop].
#pragma once

#include <memory>

#include "cluster/replication/coordinator.hpp"

namespace clusterkit {

class Departure {
 public:
  Departure(EventLoop& loop, Log& log, Coordinator& coordinator);
  Departure(const Departure&) = delete;
  Departure& operator=(const Departure&) = delete;

  // Done: the node has left, cannot (nobody could take over, no leader), or the time is over. Not inside this
  // call. The node leaves when hooks have copied its partitions, or at `deadline` if only those are missing.
  void leave(MonotonicTime deadline, Task done);
  // For a node that stays a member: tells the cluster that the stop is clean, and waits until the leader has
  // moved the node's primaries, if it will. `done` runs within a second.
  void announceStop(Task done);

 private:
  bool hasLeft() const;
  bool anybodyStays() const;
  void await();
  bool awaitsOnlyCopies() const;
  void leaveWithoutCopies();
  void stay();
  bool hasPrimaryToHandOver() const;
  void awaitHandOver();
  void end(std::string_view why);  // empty: it has left

  EventLoop& loop_;
  Log& log_;
  Coordinator& coordinator_;
  MonotonicTime deadline_{};
  MonotonicTime ledAt_{};  // when a leader was known last
  Task done_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
