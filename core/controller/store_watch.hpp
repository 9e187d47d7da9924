// Failure detection for the application store that runs beside this node.
#pragma once

#include <atomic>

#include "cluster/replication/coordinator.hpp"

namespace clusterkit {

// StoreWatch proposes ReportStoreFailure when the application store has sent no heartbeat for
// kStoreTimeoutTicks ticks. It runs on the node loop, except for heartbeat().
class StoreWatch final : public ClusterObserver {
 public:
  // Registers this object as an observer of the coordinator. Both arguments must outlive it.
  StoreWatch(EventLoop& loop, Coordinator& coordinator);

  // Records a heartbeat, unless `run` is not the store run that is being watched. Any thread may call it.
  void heartbeat(std::uint64_t run);

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  void look();

  EventLoop& loop_;
  Coordinator& coordinator_;
  // This is the store run that is being watched, or 0 if there is none.
  std::atomic<std::uint64_t> run_{0};
  // This counts the ticks since the last heartbeat. It is not a time, because a node that was paused itself
  // has yet to read the heartbeats that arrived meanwhile.
  std::atomic<int> missed_{0};
  // The timer for the next tick is pending.
  bool looks_ = false;
  Lifetime lifetime_;
};

}  // namespace clusterkit
