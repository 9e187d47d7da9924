// Tests how the controller divides the work of a large rebalance.
#include <gtest/gtest.h>

#include "cluster/codec/command_codec.hpp"
#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

TEST(LargeMap, ImmediateMovesTakeFewLogEntries) {
  const test::ClusterSim sim({.partitions = 2048, .rebalance = {}}, 3);
  EXPECT_EQ(sim.copiesOf(3), 2048U);
  EXPECT_LE(sim.proposed<BeginMoves>(), 40U);
}

TEST(LargeMap, MoveBeginsBehindManyThatWaitForABusyNode) {
  constexpr std::uint32_t kCount = 2000;
  test::ClusterSim sim(
      {.partitions = kCount, .rebalance = {.delay = 1h, .grace = 1h, .handoff = HandoffMode::Safe}}, 3);
  StartRebalance start{sim.state().mapEpoch(), RebalanceTrigger::Manual, {}, HandoffMode::Safe, {}};
  for (std::uint32_t p = 0; p < kCount; ++p)
    start.moves.push_back({PartitionId(p), {MemberId(1), MemberId(p + 1 < kCount ? 2 : 3)}});
  ASSERT_TRUE(sim.apply(start).applied());
  sim.run(200ms);
  EXPECT_NE(sim.state().findHandoff(PartitionId(kCount - 1)), nullptr);
  EXPECT_EQ(sim.state().handoffs.size(), 9U);
}

TEST(LargeMap, FailoverWaitsForItsPlanAndUsesItAlthoughTheMapHasChanged) {
  std::shared_ptr<const FailoverPlan> plan;
  bool isReady = false;
  const auto failovers = [&](const FailoverInput& input) {
    if (!plan) plan = computeFailover(input);
    return isReady ? plan : nullptr;
  };
  test::ClusterSim sim({.rebalance = {.grace = 1h}, .failovers = failovers}, 4);
  sim.kill(4);
  ASSERT_TRUE(sim.runUntil([&] { return plan != nullptr; }, 5s));
  EXPECT_TRUE(isLive(sim.node(4).status));
  sim.restart(3);
  ASSERT_NE(sim.state().mapEpoch(), plan->mapEpoch);
  isReady = true;
  ASSERT_TRUE(sim.runUntil([&] { return sim.node(4).status == NodeStatus::Down; }, 50ms));
  EXPECT_EQ(sim.primariesOf(4), 0U);
  EXPECT_EQ(sim.primariesOf(3), 0U);
}

TEST(LargeMap, OwnershipFindsAPartitionToPromoteBeyondItsFirstBatch) {
  ClusterState state = test::ClusterSim().state();
  std::vector<PartitionMap::Entry> entries(Ownership::kBatchSize, {{MemberId(1)}, Epoch(1)});
  entries.push_back({{MemberId(2), MemberId(1)}, Epoch(1)});
  state.partitions = std::make_shared<const PartitionMap>(entries, Epoch(1));
  const std::vector<PlacementNode> candidates{{MemberId(1), "node-1", ""}};
  Ownership ownership;
  ownership.count(state);
  ownership.examine(state, candidates);
  EXPECT_FALSE(ownership.isCurrent());
  ownership.examine(state, candidates);
  EXPECT_TRUE(ownership.isCurrent());
  EXPECT_TRUE(ownership.needsPromotion());
}

TEST(LargeMap, AChangeOfANodeWithoutPartitionsCostsTheSameInAnyMap) {
  const auto workFor = [](std::uint32_t partitions) {
    const RebalancePolicy policy{.delay = 1h, .grace = 1h, .handoff = HandoffMode::Safe};
    StateBuilder builder(test::ClusterSim({.partitions = partitions, .rebalance = policy}, 2).state());
    WorkBudget budget;
    for (const CommandBody& body :
         {CommandBody(StartStore{MemberId(2), StoredData::Incomplete}),
          CommandBody(SetNodeStatus{MemberId(2), 0, NodeStatus::Down, {}, {}, {}})}) {
      Command command;
      command.body = body;
      const LogIndex next(builder.state().appliedIndex.value + 1);
      EXPECT_TRUE(builder.apply(next, builder.state().appliedTerm, command, &budget).applied());
    }
    return budget.spent();
  };
  EXPECT_EQ(workFor(1024), workFor(32));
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
  test::ClusterSim sim({.partitions = kCount, .maxVoters = 1, .rebalance = {}}, 2);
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
