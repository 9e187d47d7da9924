// Tests how the controller divides the work of a large rebalance.
#include <gtest/gtest.h>

#include "cluster/codec/command_codec.hpp"
#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

TEST(LargeMap, ImmediateMovesTakeFewLogEntries) {
  const test::ClusterSim sim({.partitions = 2048, .rebalance = {}, .level = 3}, 3);
  EXPECT_EQ(sim.copiesOf(3), 2048U);
  EXPECT_LE(sim.proposed<BeginMoves>(), 40U);
}

TEST(LargeMap, MoveBeginsBehindManyThatWaitForABusyNode) {
  constexpr std::uint32_t kCount = 2000;
  test::ClusterSim sim({.partitions = kCount,
                        .rebalance = {.delay = 1h, .grace = 1h, .handoff = HandoffMode::Safe},
                        .level = 3},
                       3);
  StartRebalance start{sim.state().mapEpoch(), RebalanceTrigger::Manual, {}, HandoffMode::Safe, {}};
  for (std::uint32_t p = 0; p < kCount; ++p)
    start.moves.push_back({PartitionId(p), {MemberId(1), MemberId(p + 1 < kCount ? 2 : 3)}});
  ASSERT_TRUE(sim.apply(start).applied());
  sim.run(200ms);
  EXPECT_NE(sim.state().findHandoff(PartitionId(kCount - 1)), nullptr);
  EXPECT_EQ(sim.state().handoffs.size(), 9U);
}

TEST(LargeMap, PlanIsTrimmedToOneLogEntry) {
  StartRebalance start;
  start.moves.assign(20'000, {PartitionId(65'535), Owners(kMaxReplicationFactor, MemberId(UINT64_MAX))});
  EntryLimit limit;
  const std::uint32_t dropped = limit.trim(start.moves);
  EXPECT_EQ(start.moves.size() + dropped, 20'000U);
  EXPECT_EQ(limit.trim(start.moves), 0U);
  EXPECT_GE(start.moves.size(), 4096U);
  Command command;
  command.body = start;
  EXPECT_LT(encodeCommand(command).size(), 1024U * 1024);
  EXPECT_TRUE(limit.shrink());
  EXPECT_FALSE(limit.shrink());
  limit.trim(start.moves);
  command.body = start;
  EXPECT_LT(encodeCommand(command).size(), 64U * 1024);
}

// Without `even_after`, only an operator's request evens out primaries.
TEST(LargeMap, NewLeaderContinuesAManualPlanThatDidNotFit) {
  constexpr std::uint32_t kCount = 4096;
  test::ClusterSim sim({.partitions = kCount, .maxVoters = 1, .rebalance = {}, .level = 3}, 2);
  sim.kill(2);
  sim.run(3s);
  sim.restart(2);
  sim.run(1s);
  ASSERT_EQ(sim.primariesOf(2), 0U);
  sim.controller.shrinkEntries();
  sim.controller.requestRebalance();
  ASSERT_TRUE(sim.runUntil([&] { return sim.state().rebalance.has_value(); }, 1s));
  EXPECT_GT(sim.state().rebalance->partitionsDeferred, 0U);
  ASSERT_TRUE(sim.apply(ControlRebalance{{}, ControlRebalance::Action::Pause}).applied());
  sim.run(100ms);
  sim.controller.onBecomeLeader(sim.state(), sim.consensus, std::nullopt, sim.nowPair());
  ASSERT_TRUE(sim.apply(ControlRebalance{{}, ControlRebalance::Action::Resume}).applied());
  sim.run(3s);
  EXPECT_EQ(sim.primariesOf(2), kCount / 2);
  EXPECT_EQ(sim.state().lastRebalance->rebalance.partitionsDeferred, 0U);
}

}  // namespace
}  // namespace clusterkit
