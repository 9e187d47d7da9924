// Tests repairs and leaving nodes behind slow sinks, and the programs that count as sinks.
#include <gmock/gmock.h>

#include "cluster_sim.hpp"
#include "controller/probes/sink_pacer.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// Five nodes have a sink each, which has handled everything so far, and then handles only what a test says.
class LaggingSinks : public testing::Test {
 protected:
  explicit LaggingSinks(std::uint32_t copies = 3)
      : sim_({.replicationFactor = copies, .rebalance = {.grace = 1s}, .level = kNewestLevel}, 5) {
    for (std::uint64_t n = 1; n <= 7; ++n) sinks_[n].name = "audit";
    catchUp();
  }
  const ClusterState& state() const { return sim_.state(); }
  void catchUp() {
    for (auto& [n, sink] : sinks_) sink.delivered = EventSeq(state().nextEvent.value - 1);
    run();
  }
  // A step is shorter than a commit, so the pacer sees every state.
  void run(Duration span = 1s) {
    for (; span > 0s; span -= 4ms) {
      for (const auto& [n, sink] : sinks_) pacer_.onReport(MemberId(n), {sink}, sim_.nowPair().steady);
      pacer_.update(state(), sim_.nowPair().steady);
      sim_.controller.onSinkPace(pacer_.pace());
      sim_.run(4ms);
    }
  }
  // Returns the orders of moves that no sink has handled.
  std::vector<PartitionChange> orders() const {
    std::vector<PartitionChange> all;
    for (const auto& event : sim_.events)
      if (const auto* change = std::get_if<PartitionChange>(&event->body);
          change && event->seq > sinks_.at(1).delivered && change->reason == ChangeReason::Rebalance &&
          !change->copyToNode.empty())
        all.push_back(*change);
    return all;
  }
  // Each order to a new owner must name a source first that had the partition in `before`.
  void expectSourcesFrom(const PartitionMap& before) const {
    ASSERT_FALSE(orders().empty());
    const auto had = [&](const NodeId& id, PartitionId p) {
      return before.owns(state().findNode(id)->spec.member, p);
    };
    for (const PartitionChange& order : orders())
      EXPECT_TRUE(had(order.copyToNode, order.partition) || had(order.copyFromNodes.at(0), order.partition) ||
                  std::ranges::none_of(order.copyFromNodes,
                                       [&](const NodeId& id) { return had(id, order.partition); }))
          << toString(order.partition) << " goes to " << order.copyToNode << " from "
          << order.copyFromNodes[0];
  }
  void leave(std::uint64_t n) {
    ASSERT_TRUE(sim_.apply(DrainNode{MemberId(n), true}).applied());
    run(2s);
  }
  StopVerdict mayStop(std::uint64_t n) {
    const MonotonicTime asked = sim_.nowPair().steady;
    run(8ms);
    return sim_.controller.judgeStop(
        sim_.node(n), {pacer_.pace().behind, pacer_.silentPrograms(asked), pacer_.failedHooks()});
  }

  test::ClusterSim sim_;
  SinkPacer pacer_;
  std::map<std::uint64_t, SinkProgress> sinks_;
};

TEST_F(LaggingSinks, RepairDoesNotWaitForTheOrdersOfTheFailover) {
  const PartitionMap before = sim_.map();
  sim_.kill(2);
  run(6s);
  EXPECT_EQ(sim_.copiesOf(2), 0U);
  EXPECT_EQ(state().health.partitionsUnderReplicated, 0U);
  expectSourcesFrom(before);
}

TEST_F(LaggingSinks, RepairWaitsOnlyForASourceThatIsStillCopying) {
  sim_.join(6);
  run();
  sim_.kill(2);
  run(6s);
  ASSERT_GT(sim_.copiesOf(2), 0U);
  for (const PartitionId partition : sim_.map().ownedBy(MemberId(2)))
    EXPECT_TRUE(sim_.map().owns(MemberId(6), partition));
  for (const PartitionChange& order : orders())
    EXPECT_THAT(order.copyFromNodes, testing::Not(testing::Contains("node-6")));
  catchUp();
  EXPECT_EQ(sim_.copiesOf(2), 0U);
}

TEST_F(LaggingSinks, WaitingMoveThatKeepsTheFailedOwnerIsNoRepair) {
  ASSERT_TRUE(sim_.apply(SetRebalancePolicy{{.grace = 1h}}).applied());
  for (const std::uint64_t n : {6U, 7U}) {
    sim_.join(n);
    run();
  }
  const auto waiting = state().pendingMoves;
  const auto keeps = [&](const OwnerChange& move, MemberId owner) {
    return owner.value > 1 && owner.value < 6 && owner != move.owners.front() &&
           sim_.map().owns(owner, move.partition);
  };
  for (const auto& entry : waiting)
    for (const MemberId owner : entry.value.owners)
      if (keeps(entry.value, owner)) {
        sim_.kill(owner.value);
        run(3s);
        EXPECT_NE(state().pendingMoves.find(entry.key), nullptr);
        return;
      }
  FAIL() << "no waiting move keeps an old replica";
}

TEST_F(LaggingSinks, RepairWaitsForTheSourcesWithPendingCalls) {
  for (auto& [n, sink] : sinks_) sink.pendingCalls = 5;
  const std::size_t copies = sim_.copiesOf(2);
  sim_.kill(2);
  run(6s);
  EXPECT_EQ(sim_.copiesOf(2), copies);
  sinks_[3].pendingCalls = sinks_[4].pendingCalls = 0;
  run();
  EXPECT_LT(sim_.copiesOf(2), copies);
  for (const PartitionChange& order : orders())
    EXPECT_THAT(order.copyFromNodes, testing::IsSubsetOf({"node-3", "node-4"}));
}

TEST_F(LaggingSinks, NodeWithAFailedHookOrAnInactiveSinkIsNotTheFirstSource) {
  sinks_[1].hasFailedCopies = true;
  sinks_[3].inactive = true;
  sim_.join(6);
  run();
  ASSERT_FALSE(state().rebalance) << "neither delays a move";
  for (const PartitionChange& order : orders())
    if (order.copyToNode == "node-6") {
      EXPECT_THAT(order.copyFromNodes.at(0), testing::Not(testing::AnyOf("node-1", "node-3")));
    }
}

TEST_F(LaggingSinks, ReplacedPlanCompletesWithDeferredMoves) {
  sim_.join(6);
  run();
  sim_.join(7);
  run();
  const LogIndex waiting = state().rebalance.value().plan;
  ASSERT_TRUE(sim_.apply(DrainNode{MemberId(3), true}).applied());
  for (int step = 0; step < 250 && state().lastRebalance->rebalance.plan != waiting; ++step) run(4ms);
  EXPECT_EQ(state().lastRebalance->rebalance.plan, waiting);
  EXPECT_EQ(state().lastRebalance->outcome, RebalanceOutcome::Completed);
  EXPECT_GT(state().lastRebalance->rebalance.partitionsDeferred, 0U);
  const auto ended = std::find_if(sim_.events.rbegin(), sim_.events.rend(), [](const auto& event) {
    return std::holds_alternative<RebalanceComplete>(event->body);
  });
  EXPECT_EQ(std::get<RebalanceComplete>((*ended)->body).outcome, RebalanceOutcome::Cancelled);
  run();
  EXPECT_EQ(sim_.copiesOf(3), 0U);

  ASSERT_TRUE(sim_.apply(ControlRebalance{{}, ControlRebalance::Action::Cancel}).applied());
  EXPECT_EQ(state().lastRebalance->outcome, RebalanceOutcome::Cancelled);
}

TEST_F(LaggingSinks, SuccessorOfAReplacedPlanWaitsForTheDelayAndEndsTheDeferralIfItIsEmpty) {
  ASSERT_TRUE(sim_.apply(SetRebalancePolicy{{.delay = 2s, .handoff = HandoffMode::Acknowledged}}).applied());
  sim_.join(6);
  run(3s);
  ASSERT_TRUE(state().rebalance);
  ASSERT_TRUE(sim_.apply(DrainNode{MemberId(6)}).applied());
  run();
  EXPECT_FALSE(state().rebalance);
  EXPECT_GT(state().lastRebalance->rebalance.partitionsDeferred, 0U);
  run(3s);
  EXPECT_EQ(state().lastRebalance->outcome, RebalanceOutcome::Completed);
  EXPECT_EQ(state().lastRebalance->rebalance.partitionsDeferred, 0U);
}

TEST_F(LaggingSinks, LeavingNodeDoesNotWaitForTheCopiesOfOtherPartitions) {
  NodeSpec spec = test::ClusterSim::spec(7);
  spec.version = versionWithLevel("0.8.0", kNewestLevel);
  spec.weight = 0;
  ASSERT_TRUE(sim_.apply(AddNode{spec, {}}).applied());
  sim_.join(6);
  run();
  ASSERT_FALSE(orders().empty());
  leave(7);
  EXPECT_EQ(sim_.node(7).status, NodeStatus::Left);
}

TEST_F(LaggingSinks, LeavingNodeIsTheLastSourceOfNewOwnersAndStaysUntilTheCopiesAreMade) {
  const PartitionMap before = sim_.map();
  leave(3);
  ASSERT_EQ(sim_.copiesOf(3), 0U);
  EXPECT_EQ(sim_.node(3).status, NodeStatus::Draining);
  int promotions = 0;
  for (const PartitionChange& order : orders()) {
    const bool isPromotion = before.owns(state().findNode(order.copyToNode)->spec.member, order.partition);
    if (isPromotion && order.oldPrimary == "node-3") {
      ++promotions;
      EXPECT_EQ(order.copyFromNodes.front(), "node-3") << "only the old primary has its last writes";
    } else if (!isPromotion && std::ranges::count(order.copyFromNodes, "node-3") > 0) {
      EXPECT_EQ(order.copyFromNodes.back(), "node-3");
    }
  }
  EXPECT_GT(promotions, 0);
  catchUp();
  EXPECT_EQ(sim_.node(3).status, NodeStatus::Left);
}

TEST_F(LaggingSinks, LeavingNodeDoesNotWaitForSinksThatCopyNothing) {
  for (auto& [n, sink] : sinks_) sink.copiesNothing = true;
  leave(3);
  EXPECT_EQ(sim_.node(3).status, NodeStatus::Left);
}

TEST_F(LaggingSinks, PendingCallsHoldTheMovesOfAllPartitionsOfTheNodeAndCanStop) {
  sinks_[2] = {.name = "(program store)", .delivered = sinks_[2].delivered, .pendingCalls = 9};
  EXPECT_THAT(mayStop(3).reason, testing::HasSubstr("(program store) on node-2"));
  sim_.join(6);
  run();
  EXPECT_EQ(pacer_.pace().awaited,
            (AwaitedSink{MemberId(2), "(program store)", pacer_.pace().behind->backlog}));
  for (const auto& entry : state().pendingMoves)
    EXPECT_TRUE(sim_.map().owns(MemberId(2), entry.value.partition));
  sinks_[2].pendingCalls = 0;
  run();
  EXPECT_FALSE(state().rebalance);
}

TEST_F(LaggingSinks, ProgramThatKeepsRestartingHoldsMovesOnlyForTheHandoffTimeout) {
  sinks_[2].pendingCalls = 8;
  sim_.join(6);
  run();
  for (Duration waited{}; waited < state().rebalancePolicy->handoffTimeout; waited += 30s) {
    EXPECT_TRUE(state().rebalance);
    sinks_[2].pendingCalls = sinks_[2].pendingCalls == 8 ? 9 : 8;
    ++sinks_[2].acknowledged;
    sim_.run(30s);
    run(8ms);
  }
  run();
  EXPECT_FALSE(state().rebalance);
}

TEST_F(LaggingSinks, ProgramThatIsDownHoldsOnlyTheStopOfOtherNodes) {
  ASSERT_TRUE(mayStop(3).canStop);
  sinks_[2].inactive = sinks_[2].awaited = true;
  EXPECT_THAT(mayStop(3).reason, testing::HasSubstr("audit on node-2 does not report"));
  EXPECT_TRUE(mayStop(2).canStop);
}

TEST_F(LaggingSinks, StopNeedsAReportFromAfterTheRequest) {
  sinks_[2].reportAge = 1s;
  EXPECT_THAT(mayStop(3).reason, testing::HasSubstr("on node-2 does not report"));
  sinks_[2].reportAge = 1ms;
  EXPECT_TRUE(mayStop(3).canStop);
}

TEST_F(LaggingSinks, PermissionToStopNamesAFailedHookOfAnotherNode) {
  sinks_[2].hasFailedCopies = true;
  EXPECT_TRUE(mayStop(3).canStop);
  EXPECT_THAT(mayStop(3).reason, testing::HasSubstr("on node-2 has failed"));
  EXPECT_THAT(mayStop(2).reason, testing::Not(testing::HasSubstr("has failed")));
}

class LaggingSinksWithTwoCopies : public LaggingSinks {
 protected:
  LaggingSinksWithTwoCopies() : LaggingSinks(2) {}
};

TEST_F(LaggingSinksWithTwoCopies, LeavingNodeIsFirstIfOnlyItHasTheData) {
  const PartitionMap before = sim_.map();
  for (const std::uint64_t n : {3U, 4U, 5U}) leave(n);
  EXPECT_EQ(sim_.copiesOf(5), 0U);
  expectSourcesFrom(before);
}

}  // namespace
}  // namespace clusterkit
