// Tests that neither a rebalance nor a failover outruns a working hook sink, and that a dead one stops
// nothing.
#include <gtest/gtest.h>

#include "cluster_sim.hpp"
#include "controller/probes/sink_pacer.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// Node 2 has a sink, and the cluster retains far fewer events than it has partitions.
class SinkPacing : public testing::Test {
 protected:
  static constexpr std::uint32_t kRetain = 100, kRetainOption = 5;

  SinkPacing() {
    EXPECT_TRUE(sim_.apply(SetClusterSettings{{.eventsRetain = kRetain}, {kRetainOption}}).applied());
    sink_.delivered = EventSeq(state().nextEvent.value - 1);
    step();
  }
  const ClusterState& state() const { return sim_.state(); }

  // A step is shorter than a commit, so the pacer sees every state.
  void step() {
    const MonotonicTime now = sim_.nowPair().steady;
    for (const std::uint64_t n : {1U, 3U, 4U}) pacer_.onReport(MemberId(n), {}, now);
    if (sim_.reachable(MemberId(2))) pacer_.onReport(MemberId(2), std::vector(paused_ ? 0U : 1U, sink_), now);
    pacer_.update(state(), now);
    if (const auto cursor = pacer_.nextCursor(state(), leader_)) {
      EXPECT_TRUE(sim_.apply(*cursor).applied());
    }
    sim_.controller.onSinkPace(pacer_.pace());
    sim_.run(4ms);
  }
  void steps(int count) {
    for (int i = 0; i < count; ++i) step();
  }
  // Delivers one event per step until no move and no event is left. Returns the longest history that it saw.
  std::size_t deliverAll() {
    std::size_t longest = 0;
    for (int i = 0; i < 5000 && sink_.delivered.value + 1 < state().nextEvent.value; ++i) {
      const ClusterEvent& event = *sim_.events.at(sink_.delivered.value);
      EXPECT_TRUE(state().events.contains(event.seq)) << event.seq.value;
      sink_.delivered = event.seq;
      ++sink_.acknowledged;
      longest = std::max(longest, state().events.size());
      step();
    }
    EXPECT_FALSE(state().rebalance);
    return longest;
  }
  void joinAndWaitForSink() {
    sim_.join(4);
    steps(200);
    ASSERT_TRUE(pacer_.pace().awaited);
    EXPECT_EQ(pacer_.pace().awaited->sink, "copy");
    EXPECT_EQ(pacer_.pace().maxMoves, 0U);
  }

  test::ClusterSim sim_{{.partitions = 400, .rebalance = {.grace = 1h}}, 3};
  SinkPacer pacer_;
  SinkProgress sink_{"copy", {}};
  bool paused_ = false;
  MemberId leader_{1};
};

TEST_F(SinkPacing, RebalanceWaitsForASlowSinkAndFinishes) {
  joinAndWaitForSink();
  deliverAll();
  EXPECT_EQ(sim_.copiesOf(4), 300U);
}

TEST_F(SinkPacing, FailoverDoesNotWaitAndItsEventsAreKept) {
  sim_.kill(3);
  sim_.run(3s);
  EXPECT_EQ(sim_.primariesOf(3), 0U);
  EXPECT_GT(deliverAll(), kRetain);
  EXPECT_EQ(state().events.size(), kRetain);
}

TEST_F(SinkPacing, NewLeaderKeepsTheEventsOfARestartingNode) {
  sim_.kill(2);
  sim_.run(3s);
  pacer_ = {};
  step();
  sim_.restart(2);
  EXPECT_GT(deliverAll(), 400U);
}

// A removed node can win an election until it has lost its vote.
TEST_F(SinkPacing, RemovedLeaderKeepsTheEventsOfTheSinksThatItDoesNotRun) {
  leader_ = MemberId(9);
  paused_ = true;
  sim_.kill(3);
  sim_.run(3s);
  steps(10);
  leader_ = MemberId(1);
  paused_ = false;
  EXPECT_GT(deliverAll(), kRetain);
}

TEST_F(SinkPacing, EventsOfANodeThatStaysDownAreDropped) {
  sim_.kill(2);
  sim_.run(3s);
  step();
  EXPECT_GT(state().events.size(), kRetain);
  EXPECT_FALSE(pacer_.pace().behind);
  sim_.run(kSinkStallTimeout);
  step();
  EXPECT_EQ(state().events.size(), kRetain);
}

TEST_F(SinkPacing, DrainedNodeIsPolledUntilItsSinkHasCaughtUpOrStalls) {
  sim_.join(4);
  steps(10);
  deliverAll();
  EXPECT_TRUE(sim_.apply(DrainNode{MemberId(2)}).applied());
  step();
  EXPECT_FALSE(pacer_.awaitsDrainedNode());
  const EventSeq beforeDrain = sink_.delivered;
  sim_.controller.onSinkPace({});
  sim_.run(10s);
  ASSERT_EQ(state().findNode(MemberId(2))->status, NodeStatus::Left);
  sink_.delivered = EventSeq(state().nextEvent.value - 1);
  step();
  EXPECT_FALSE(pacer_.awaitsDrainedNode());
  sink_.delivered = beforeDrain;
  step();
  EXPECT_TRUE(pacer_.awaitsDrainedNode());
  sim_.run(kSinkStallTimeout);
  step();
  EXPECT_FALSE(pacer_.awaitsDrainedNode());
}

TEST_F(SinkPacing, RebalanceContinuesWhenTheSinkStalls) {
  sink_.timeout = kSinkStallTimeout;
  joinAndWaitForSink();
  sim_.run(kSinkStallTimeout);
  step();
  EXPECT_EQ(pacer_.pace().maxMoves, 0U) << "a delivery may take this long";
  sim_.run(kSinkStallTimeout);
  steps(100);
  EXPECT_FALSE(state().rebalance);
}

TEST_F(SinkPacing, RebalanceContinuesWhenTheSinkIsPaused) {
  joinAndWaitForSink();
  paused_ = true;
  steps(100);
  EXPECT_FALSE(state().rebalance);
}

}  // namespace
}  // namespace clusterkit
