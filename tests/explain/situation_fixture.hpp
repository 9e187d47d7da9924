// A cluster around the real controller, as explanations and simulations see it.
#pragma once

#include <gmock/gmock.h>

#include "controller/cluster_sim.hpp"
#include "explain/explanation.hpp"

namespace clusterkit::test {

inline ClusterSimOptions newestOptions(HandoffMode handoff = HandoffMode::Immediate, std::uint32_t copies = 2,
                                       std::uint32_t partitions = 32) {
  return {.partitions = partitions,
          .replicationFactor = copies,
          .rebalance = {.handoff = handoff},
          .level = kNewestLevel};
}

// Runs the cluster for `time`, while the applications report each copy that is asked of them.
inline void runAndCopy(ClusterSim& sim, Duration time) {
  for (const Duration end = sim.now + time; sim.now < end;) {
    sim.run(milliseconds(100));
    const ClusterState state = sim.state();
    for (const auto& entry : state.copies)
      for (const FillingOwner& copier : entry.value.filling)
        if (sim.reachable(copier.member))
          sim.apply(ReportPartitionReady{entry.value.partition, copier.member, copier.order});
    for (const auto& entry : state.handoffs)
      for (const MemberId member : isSafe(state) ? Owners() : entry.value.waiting)
        if (sim.reachable(member)) sim.apply(ReportPartitionReady{entry.value.partition, member, {}});
  }
}

inline explain::Situation situationIn(const ClusterSim& sim) {
  Membership membership;
  membership.leader = sim.consensus.leader;
  membership.term = Term(1);
  membership.quorumOutside = sim.consensus.quorumOutside;
  for (const ConsensusMember& m : sim.consensus.members)
    membership.members.push_back(
        {{m.member, {}, {}}, m.vote == Vote::Voter ? MemberKind::Voter : MemberKind::Learner});
  return {sim.state(), membership, {{}, sim.controller.heldNodes(sim.nowPair()), {}}, sim.nowPair().wall};
}

inline PartitionId firstLedBy(const ClusterSim& sim, std::uint64_t node) {
  PartitionId partition;
  while (sim.map().primaryOf(partition) != MemberId(node)) ++partition.value;
  return partition;
}

}  // namespace clusterkit::test
