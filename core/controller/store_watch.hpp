// Failure detection for the application store that runs beside this node.
#pragma once

#include <atomic>

#include "cluster/replication/coordinator.hpp"

namespace clusterkit {

// StoreWatch proposes ReportStoreFailure when the application store has sent no heartbeat for
// kStoreTimeoutTicks ticks. It proposes VerifyStore while the node is unverified, once this run of the node
// has seen the application work. It runs on the node loop, except for heartbeat().
class StoreWatch final : public ClusterObserver {
 public:
  // Registers this object as an observer of the coordinator. Both arguments must outlive it.
  StoreWatch(EventLoop& loop, Coordinator& coordinator);

  // Records a heartbeat, unless `run` is not the store run that is being watched. A `run` of 0 says that
  // the followed service has passed its checks. Any thread may call it.
  void heartbeat(std::uint64_t run);
  // Returns the run of the last heartbeat that this process has received, or 0. Any thread may call it.
  std::uint64_t lastHeardRun() const { return lastHeardRun_; }

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term term, MemberId leader) override;
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  void look();
  bool hasSeenItWork(const ClusterState& state, const NodeRecord& node) const;
  void verify();
  void verifyLater();
  void verifyWithFullDisk(Term term);

  EventLoop& loop_;
  Coordinator& coordinator_;
  // This is the store run that is being watched, or 0 if there is none.
  std::atomic<std::uint64_t> run_{0};
  // This counts the ticks since the last heartbeat. It is not a time, because a node that was paused itself
  // has yet to read the heartbeats that arrived meanwhile.
  std::atomic<int> missed_{0};
  // The timer for the next tick is pending.
  bool looks_ = false;
  std::atomic<std::uint64_t> lastHeardRun_{0};  // This store run has sent the latest heartbeat.
  std::atomic<bool> serviceHasPassed_{false};
  bool verifies_ = false;  // A call of verify() or its proposal is pending.
  Lifetime lifetime_;
};

}  // namespace clusterkit
