// Tells the cluster when the application's store beside this node sends no heartbeats any more. [loop]
#pragma once

#include <atomic>

#include "cluster/replication/coordinator.hpp"

namespace clusterkit {

class StoreWatch final : public ClusterObserver {
 public:
  // Registers itself; both outlive this object.
  StoreWatch(EventLoop& loop, Coordinator& coordinator);

  void heartbeat(std::uint64_t run);  // [any]

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  void look();

  EventLoop& loop_;
  Coordinator& coordinator_;
  std::atomic<std::uint64_t> run_{0};  // that is watched; 0: none
  // Looks since the last heartbeat. Not a time: a node that stood still itself has yet to read the heartbeats.
  std::atomic<int> missed_{0};
  bool looks_ = false;
  Lifetime lifetime_;
};

}  // namespace clusterkit
