// Removes the nodes that have been gone for `rebalance.remove_after`.
#pragma once

#include <map>
#include <optional>

#include "cluster/replication/cluster_clock.hpp"
#include "controller/members/voter_balance.hpp"

namespace clusterkit {

// A node is removed only if nothing depends on it: it has no vote, no copy and no pin, and no partition is
// offline, because such a partition may wait for any former owner.
//
// Where machines are replaced routinely, no leader lasts for days. So the time counts from the stamp in the
// state. Clocks can jump and clusters can be switched off, so the leader must also miss the node itself for
// an hour. One object serves one term of a leader. It is pure, and not thread-safe.
class DeadNodes {
 public:
  // Call it at every tick.
  void observe(const ClusterState& state, const ConsensusView& consensus, MonotonicTime now);
  std::optional<RemoveNode> nextRemoval(const ClusterState& state, const ConsensusView& consensus,
                                        Now now) const;

 private:
  std::map<MemberId, MonotonicTime> missedSince_;
  std::optional<MonotonicTime> firstTickAt_;
};

}  // namespace clusterkit
