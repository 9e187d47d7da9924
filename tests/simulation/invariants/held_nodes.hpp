// Checks that the return of a flapping node causes no copies. It counts each node's failures from the events,
// so it does not depend on what the leader says about holding nodes back.
// A merge is exempt, because its partition is offline until it ends, so it must not wait for the hold.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "cluster/replication/coordinator.hpp"
#include "simulation/invariants/verdict.hpp"

namespace clusterkit::sim {

class HeldNodesCopyNothing {
 public:
  // Takes the new events of every member.
  void state(const ClusterState& state, ClusterObserver::Events events, Verdict& verdict);

 private:
  void take(const ClusterState& state, const ClusterEvent& event, Verdict& verdict);

  EventSeq nextEvent_;
  std::map<MemberId, std::uint32_t> failures_;  // These count the failures under the present leader.
  std::set<MemberId> away_;
  NodeId flapping_;  // This flapping node has returned at the index below.
  LogIndex returnedAt_;
};

}  // namespace clusterkit::sim
