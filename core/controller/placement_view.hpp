// The nodes of the replicated state as placement sees them.
#pragma once

#include <chrono>
#include <map>
#include <set>
#include <vector>

#include "cluster/model/state.hpp"
#include "controller/liveness/flap_damping.hpp"
#include "placement/plan_rebalance.hpp"

namespace clusterkit {

// Since when nodes are away, or their application fails, by this process' own clock: the stamps in the state are labels,
// never for decisions.
class Absences {
 public:
  // `service`: the one that partitions follow; empty: none.
  void observe(const ClusterState& state, const std::string& service, MonotonicTime now);
  // Down or Left, and longer than `grace`.
  bool overdue(MemberId member, Duration grace, MonotonicTime now) const;
  // The node lives, but its store or its service fails: a partition has its primary elsewhere, where another owner lives.
  bool fails(MemberId member) const { return failingSince_.contains(member); }
  // Likewise, and longer than `grace`: it owns nothing any more.
  bool failsForLong(MemberId member, Duration grace, MonotonicTime now) const;
  // When the next one becomes overdue; MonotonicTime::max() when none will.
  MonotonicTime nextOverdue(Duration grace, MonotonicTime now) const;

 private:
  using Since = std::map<MemberId, MonotonicTime>;
  Since awaySince_, failingSince_;
  std::map<MemberId, WallTime> awayStamps_;  // ExtendGrace changes a node's stamp, which restarts its grace.
  bool anyWell_ = true;
};

// Live nodes whose store has failed, whose instance of this service is critical or gone, or that hand over to stop.
std::vector<MemberId> nodesFailing(const ClusterState& state, std::string_view service);

// Returns whether ownership follows a service that the node has never had.
inline bool lacksService(const ClusterState& state, const NodeRecord& node) {
  return !followed(state).empty() && node.application == ApplicationStatus::None;
}

// Active: may own. Draining, or with an application that fails for longer than `grace`: gives away. Joining, held back for
// flapping, or failing or away but not for long: keeps what it has. Away for longer than `grace`: not listed. A suspect
// counts as what it was before. The nodes in `braked` are down, and keep what they have even after `grace`.
std::vector<PlacementNode> placementNodes(const ClusterState& state, const Absences& absences,
                                          const FlapDamping& damping, Duration grace, MonotonicTime now,
                                          const std::set<MemberId>& braked = {});

// Without hand-overs nobody knows who has everything: most likely who has been an owner for longest.
inline Heir heirOf(const ClusterState& state) { return movesAtOnce(state) ? Heir::First : Heir::Even; }

inline ZonePriority zonePriorityOf(const ClusterState& state) {
  return state.rebalancePolicy && state.rebalancePolicy->strictZones ? ZonePriority::Survival
                                                                     : ZonePriority::Balance;
}

}  // namespace clusterkit
