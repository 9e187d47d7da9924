// Tests which moves wait for a source that is still copying, and for how long.
#include <gtest/gtest.h>

#include "cluster_sim.hpp"
#include "controller/probes/sink_pacer.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// Node 4 has just joined, and its sink has handled none of its copies. The other nodes have no sinks.
class CopyPacing : public testing::Test {
 protected:
  explicit CopyPacing(std::uint32_t partitions = 32)
      : sim_({.partitions = partitions, .rebalance = {.grace = 1h}}, 3) {
    sink_.delivered = newest();
    sim_.join(4);
    run();
  }
  const ClusterState& state() const { return sim_.state(); }
  EventSeq newest() const { return EventSeq(state().nextEvent.value - 1); }

  // A step is shorter than a commit, so the pacer sees every state.
  void run(Duration span = 1s) {
    for (; span > 0s; span -= 4ms) {
      const MonotonicTime now = sim_.nowPair().steady;
      for (const std::uint64_t n : {1U, 2U, 3U, 5U}) pacer_.onReport(MemberId(n), {}, now);
      if (reports_) pacer_.onReport(kCopier, std::vector(paused_ ? 0U : 1U, sink_), now);
      pacer_.update(state(), now);
      if (const auto cursor = pacer_.nextCursor(state(), MemberId(1))) sim_.apply(*cursor);
      sim_.controller.onSinkPace(pacer_.pace());
      sim_.run(4ms);
    }
  }
  std::string awaitedSink() const { return pacer_.pace().awaited.value_or(AwaitedSink{{}, "none"}).sink; }
  void joinAndWait() {
    sim_.join(5);
    run();
    ASSERT_EQ(awaitedSink(), "copy");
    ASSERT_FALSE(state().pendingMoves.empty());
  }
  bool finishes() {
    run();
    return !state().rebalance;
  }
  // Returns the last event that has told node 4 to copy this partition.
  EventSeq orderOf(PartitionId partition) const {
    EventSeq order;
    for (const auto& event : sim_.events)
      if (const auto* change = std::get_if<PartitionChange>(&event->body))
        if (change->partition == partition && change->copyToNode == "node-4") order = event->seq;
    return order;
  }

  static constexpr MemberId kCopier{4};
  test::ClusterSim sim_;
  SinkPacer pacer_;
  SinkProgress sink_{"copy", {}};
  bool paused_ = false, reports_ = true;
};

TEST_F(CopyPacing, EachMoveWaitsOnlyForTheCopyOfItsOwnPartition) {
  joinAndWait();
  EXPECT_EQ(pacer_.copyingNodes(), std::vector{kCopier});
  std::set<EventSeq> orders;
  for (const auto& entry : state().pendingMoves) {
    EXPECT_TRUE(sim_.map().owns(kCopier, entry.value.partition));
    orders.insert(orderOf(entry.value.partition));
  }
  for (std::size_t left = orders.size(); const EventSeq order : orders) {
    EXPECT_EQ(state().pendingMoves.size(), left--);
    sink_.delivered = order;
    run(20ms);
  }
  EXPECT_GE(sim_.copiesOf(5), 19U);
}

TEST_F(CopyPacing, PausedSinkHoldsNothing) {
  joinAndWait();
  paused_ = true;
  EXPECT_TRUE(finishes());
}

TEST_F(CopyPacing, FailingOrUnrelatedSinkHoldsNothing) {
  joinAndWait();
  sink_.copiesNothing = true;
  EXPECT_TRUE(finishes());
}

TEST_F(CopyPacing, WaitEndsWhenTheSinkStalls) {
  joinAndWait();
  sim_.run(kSinkStallTimeout);
  EXPECT_TRUE(finishes());
}

TEST_F(CopyPacing, WaitEndsWhenABusySinkFinishesNoCopyWithinTheHandoffTimeout) {
  sink_.timeout = 1h;
  joinAndWait();
  sim_.run(4min);
  sink_.delivered = pacer_.pace().orders->firstAfter(kCopier, sink_.delivered);
  EXPECT_FALSE(finishes());
  sim_.run(4min);
  ++sink_.acknowledged;
  EXPECT_FALSE(finishes());
  sim_.run(1min);
  EXPECT_TRUE(finishes());
}

TEST_F(CopyPacing, FailoverDoesNotWait) {
  joinAndWait();
  sim_.kill(3);
  run(3s);
  EXPECT_EQ(sim_.primariesOf(3), 0U);
  EXPECT_EQ(awaitedSink(), "copy");
}

TEST_F(CopyPacing, NodeThatIsDownHoldsNothing) {
  joinAndWait();
  sim_.kill(4);
  run(3s);
  EXPECT_TRUE(finishes());
}

TEST_F(CopyPacing, ModeWithReportsDoesNotWaitForSinks) {
  ASSERT_TRUE(
      sim_.apply(SetRebalancePolicy{{.maxMoves = 64, .handoff = HandoffMode::Acknowledged}}).applied());
  sim_.join(5);
  run();
  EXPECT_FALSE(state().handoffs.empty());
  EXPECT_TRUE(state().pendingMoves.empty());
}

TEST_F(CopyPacing, NodeThatLeavesAtItsStopDoesNotWaitBehindAnotherPlan) {
  joinAndWait();
  ASSERT_TRUE(sim_.apply(DrainNode{MemberId(3), true}).applied());
  run(2s);
  EXPECT_EQ(sim_.copiesOf(3), 0U);
  EXPECT_EQ(sim_.node(3).status, NodeStatus::Draining) << "node 4 is still copying from it";
}

TEST_F(CopyPacing, LostCopiesWaitOnlyForTheirOwnSources) {
  ASSERT_TRUE(sim_.apply(SetRebalancePolicy{{.grace = 1s}}).applied());
  joinAndWait();
  const std::size_t before = sim_.copiesOf(3);
  sim_.kill(3);
  run(6s);
  EXPECT_LT(sim_.copiesOf(3), before);
  for (const PartitionId partition : sim_.map().ownedBy(MemberId(3)))
    EXPECT_TRUE(sim_.map().owns(kCopier, partition));
  const LogIndex settled = state().appliedIndex;
  EXPECT_FALSE(finishes());
  EXPECT_EQ(state().appliedIndex, settled);
}

TEST_F(CopyPacing, NextLeaderReplacesTheCopiesForWhichAPlanWasCutShort) {
  joinAndWait();
  ASSERT_TRUE(sim_.apply(RemoveNode{MemberId(3)}).applied());
  for (int step = 0; step < 250 && state().rebalance; ++step) run(4ms);
  ASSERT_FALSE(state().rebalance);
  ASSERT_GT(state().lastRebalance->rebalance.partitionsDeferred, 0U);
  ASSERT_GT(state().health.partitionsUnderReplicated, 0U);
  sim_.controller.onBecomeLeader(state(), sim_.consensus, std::nullopt, sim_.nowPair());
  paused_ = true;
  run(3s);
  EXPECT_EQ(state().health.partitionsUnderReplicated, 0U);
}

TEST_F(CopyPacing, DrainOutlastsTheCopiesEvenIfTheNodeMissesProbes) {
  sink_.delivered = newest();
  ASSERT_TRUE(sim_.apply(DrainNode{MemberId(3)}).applied());
  run(2s);
  ASSERT_EQ(sim_.copiesOf(3), 0U);
  EXPECT_EQ(awaitedSink(), "copy");
  sim_.kill(3);
  run(1240ms);  // No node is found to be down within this time.
  EXPECT_EQ(sim_.node(3).status, NodeStatus::Draining);
  run(3s);
  EXPECT_EQ(sim_.node(3).status, NodeStatus::Left);
}

// The history has more events than one update reads.
class CopyPacingOfLargeMap : public CopyPacing {
 protected:
  CopyPacingOfLargeMap() : CopyPacing(1024) {}
};

TEST_F(CopyPacingOfLargeMap, NewLeaderContinuesTheWaitBeforeAndAfterTheFirstReport) {
  joinAndWait();
  const std::size_t waiting = state().pendingMoves.size();
  pacer_ = {};
  sim_.controller.onBecomeLeader(state(), sim_.consensus, std::nullopt, sim_.nowPair());
  reports_ = false;
  run();
  EXPECT_EQ(awaitedSink(), "");
  reports_ = true;
  run();
  EXPECT_EQ(state().pendingMoves.size(), waiting);
  sink_.delivered = newest();
  run();
  EXPECT_GE(sim_.copiesOf(5), 614U);
}

}  // namespace
}  // namespace clusterkit
