// Delays copying when many nodes are down together.
#pragma once

#include <map>
#include <set>

#include "cluster/model/state.hpp"

namespace clusterkit {

// Nodes that fail together usually share a cause, such as a switch or a power supply, and return together.
// Replacing their copies would overload the survivors for nothing.
//
// The brake engages when at least 2 nodes, and 30 % of all nodes that own partitions, are down. It then holds
// every owner that is down, until `mass_failure_grace` has passed or release() is called. When all but one
// have returned, it ends after one more `grace`. A released node does not count again until it has been up.
//
// Nodes that join after the failure, or shortly before it, count as replacements. Once the remaining
// loss is no mass failure, the brake ends. If partitions are offline, it continues for those alone: there is
// nothing to copy from, and their owners may still return.
//
// A new leader starts with a new object. It is pure: the caller passes the time. It is not thread-safe.
class MassFailureBrake {
 public:
  // Engages, updates or ends the brake. Call it for every new state, and at until(). `copies` has an entry
  // for each node that owns a partition.
  void observe(const ClusterState& state, const std::map<MemberId, std::uint32_t>& copies, MonotonicTime now);
  // Ends the brake now, so that the copies of the held nodes are replaced.
  void release();

  // Returns the nodes that keep their copies beyond `grace`. It is empty unless the brake is engaged.
  const std::set<MemberId>& held() const { return held_; }
  // Returns whether held() applies only to the partitions that have no other owner.
  bool holdsOnlyOffline() const { return replaced_ && !held_.empty(); }
  // Returns when the brake ends by itself, or MonotonicTime::max() if it is not engaged.
  MonotonicTime until() const { return held_.empty() ? MonotonicTime::max() : until_; }

 private:
  std::set<MemberId> held_, released_;
  bool replaced_ = false;
  MonotonicTime engagedAt_{}, until_{};
  MonotonicTime severalDownAt_{};  // More than one node was held until this time.
};

}  // namespace clusterkit
