// Delays a decision of the leader until it knows which members can write.
#pragma once

#include <vector>

#include "cluster/replication/coordinator.hpp"
#include "controller/liveness/write_watch.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// A member whose disk has just begun to hang looks healthy, and in an idle cluster it does so forever. A roll
// call therefore waits until each member has stored a recent entry, or has failed to (WriteWatch). Among
// healthy members that takes one write, and otherwise a few seconds.
//
// It runs on the node loop. No callback runs inside the call that takes it. The references must outlive the
// object, whose destruction drops the waiting callbacks.
class RollCall {
 public:
  // `completed` is false if the test write has failed, or after cancel().
  using Then = UniqueFunction<void(bool completed)>;

  // `refresh` must bring `watch` up to date.
  RollCall(EventLoop& loop, Coordinator& coordinator, const WriteWatch& watch, Task refresh);

  // Calls the roll on the last applied entry, for a decision which that entry has caused.
  void afterLastWrite(std::vector<MemberId> members, Then then);
  // Calls the roll on a new entry that changes nothing. Concurrent calls share one.
  void afterTestWrite(std::vector<MemberId> members, Then then);
  // Ends all calls now. It is for the end of a term.
  void cancel();

 private:
  struct Call {
    std::vector<MemberId> members;
    Then then;
    LogIndex index = {};
  };

  void write();
  void poll();

  EventLoop& loop_;
  Coordinator& coordinator_;
  const WriteWatch& watch_;
  Task refresh_;
  // A call waits for the next test write, then for the commit of that write, and then for the members.
  std::vector<Call> queued_, writing_, open_;
  std::uint64_t writes_ = 0;
  MonotonicTime nextWriteAt_{};
  LoopTimer timer_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
