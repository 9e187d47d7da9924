// A dead node is down within two seconds, whatever else the leader has to do.
#include <gtest/gtest.h>

#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using test::ClusterSim;
using test::milliseconds;
using test::seconds;

bool isDownIn(const ClusterSim& sim, std::uint64_t n) { return sim.node(n).status == NodeStatus::Down; }

// Many partitions are on their way to new nodes, and each report of a new owner changes the map.
struct MovingSim : ClusterSim {
  MovingSim(std::uint32_t partitions, std::uint64_t nodes, std::uint64_t later)
      : ClusterSim({.partitions = partitions, .rebalance = {.maxMoves = 1000}, .level = kNewestLevel},
                   nodes) {
    EXPECT_TRUE(
        apply(SetRebalancePolicy{{.maxMoves = 1000, .handoff = HandoffMode::Acknowledged}}).applied());
    for (std::uint64_t n = nodes + 1; n <= later; ++n) join(n);
    EXPECT_TRUE(
        runUntil([&] { return !state().handoffs.empty() && state().pendingMoves.empty(); }, seconds(5)));
    options_.commitDelay = milliseconds(30);
  }
  // One hand-over ends every 10 ms.
  std::optional<Duration> timeUntil(const auto& condition) {
    for (const Duration start = now; now - start < seconds(5); run(milliseconds(10))) {
      if (condition()) return now - start;
      if (state().handoffs.empty()) break;
      const Handoff next = state().handoffs.first()->value;
      for (const MemberId copier : next.waiting) apply(ReportPartitionReady{next.partition, copier, next.id});
    }
    return std::nullopt;
  }
};

TEST(QuickDown, WhileMostOf1024PartitionsMoveAmong100Nodes) {
  MovingSim sim(1024, 50, 100);
  ASSERT_GT(sim.state().handoffs.size(), 800u);
  sim.kill(7);
  const auto took = sim.timeUntil([&] { return isDownIn(sim, 7); });
  ASSERT_TRUE(took);
  EXPECT_LE(*took, seconds(2));
  EXPECT_EQ(sim.primariesOf(7), 0u) << "promoted in the same step";
}

TEST(QuickDown, SeveralDeadNodesDoNotWaitForEachOther) {
  ClusterSim sim({.rebalance = {}, .level = kNewestLevel}, 12);
  sim.options_.commitDelay = milliseconds(150);
  std::vector<std::uint64_t> learners;
  for (const ConsensusMember& m : sim.consensus.members)
    if (m.vote == Vote::Learner && learners.size() < 4) learners.push_back(m.member.value);
  for (const std::uint64_t n : learners) sim.kill(n);
  sim.run(seconds(3) + sim.options_.commitDelay);
  for (const std::uint64_t n : learners) EXPECT_TRUE(isDownIn(sim, n)) << n;
}

TEST(QuickDown, ItDoesNotWaitForTheSuspicionInASlowLog) {
  ClusterSim sim({.rebalance = {.handoff = HandoffMode::Acknowledged}, .level = kNewestLevel}, 5);
  sim.options_.commitDelay = seconds(1);
  sim.kill(2);
  ASSERT_TRUE(sim.runUntil([&] { return sim.node(2).status == NodeStatus::Suspect; }, seconds(3)));
  EXPECT_TRUE(sim.runUntil([&] { return isDownIn(sim, 2); }, milliseconds(600)));
}

TEST(QuickDown, NoMovesBeginBetweenTheSuspicionAndTheVerdict) {
  ClusterSim sim({.partitions = 256, .rebalance = {.maxMoves = 1}, .level = kNewestLevel}, 4);
  ASSERT_TRUE(sim.runUntil([&] { return !sim.state().rebalance; }, seconds(10)));
  sim.options_.commitDelay = milliseconds(30);
  sim.join(5);
  ASSERT_TRUE(sim.runUntil([&] { return sim.state().rebalance.has_value(); }, seconds(3)));
  sim.kill(2);
  ASSERT_TRUE(sim.runUntil([&] { return sim.node(2).status == NodeStatus::Suspect; }, seconds(2)));
  const std::size_t begun = sim.proposed<BeginMoves>();
  ASSERT_TRUE(sim.runUntil([&] { return isDownIn(sim, 2); }, kDefaultPrimaryLease + milliseconds(100)));
  EXPECT_EQ(sim.proposed<BeginMoves>(), begun);
  sim.run(milliseconds(100));
  EXPECT_GT(sim.proposed<BeginMoves>(), begun);
}

}  // namespace
}  // namespace clusterkit
