// A node may call itself the primary only while it has a lease, so that a node that is cut off stops before
// its successor begins.
//
// A read barrier renews the lease from its start on, unless the state shows the node as suspect or down by
// then. The leader marks a silent node as suspect first, and declares it down one lease later. No barrier
// that began after the first step can have renewed the lease, so it has expired by the second.
#pragma once

#include <chrono>

#include "cluster/model/state.hpp"
#include "cluster/model/upgraded_cluster.hpp"

namespace clusterkit {

// From this level on, a primary can hold a lease, and is replaced only after it has expired.
inline constexpr FeatureLevel kPrimaryLeaseLevel = 8;

// Returns the lease for the leader's `health.timeout`. A suspect's last probe takes that long anyway, so the
// lease delays a failover by one second.
constexpr Duration primaryLeaseFor(Duration probeTimeout) { return probeTimeout + std::chrono::seconds(1); }
inline constexpr Duration kDefaultPrimaryLease = primaryLeaseFor(std::chrono::milliseconds(500));

// Returns whether primaries need a lease. The other handoff modes fence by epochs, and a single node has no
// successor. Two nodes lose their quorum at every restart of the voter, so an upgraded pair needs a lease
// only for its data hooks.
inline bool fencesPrimaries(const ClusterState& state) {
  const std::size_t leastNodes = wasUpgraded(state) && !state.tracksCopies ? 3 : 2;
  return state.level >= kPrimaryLeaseLevel && movesAtOnce(state) && state.nodes.size() >= leastNodes;
}

// Returns whether a barrier that has led to this state renews the member's lease.
inline bool renewsLease(const ClusterState& state, MemberId member) {
  const NodeRecord* node = state.findNode(member);
  return node != nullptr && node->status != NodeStatus::Suspect && node->status != NodeStatus::Down;
}

}  // namespace clusterkit
