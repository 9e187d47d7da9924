// Changes that meet in the moment before the leader, or the next one, could know of them.
#include <gtest/gtest.h>

#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using test::ClusterSim;
using test::ClusterSimOptions;

// Partitions with a live owner, but no live primary.
std::size_t headless(const ClusterSim& sim) {
  std::size_t n = 0;
  for (std::uint32_t p = 0; p < sim.map().partitionCount(); ++p) {
    const auto owners = sim.map().ownersOf(PartitionId(p));
    bool live = false;
    for (const MemberId m : owners) live = live || sim.state().isLiveMember(m);
    n += live && !sim.state().isLiveMember(owners.front()) ? 1 : 0;
  }
  return n;
}

// A node has joined as the fifth and has some of its share.
struct Midway : ClusterSim {
  explicit Midway(FeatureLevel level = kOldestLiveLevel) : ClusterSim(options(level), 4) {
    run(std::chrono::minutes(5));
    join(5);
    EXPECT_TRUE(runUntil([&] { return copiesOf(5) > 3; }, seconds(5)));
    run(milliseconds(100));  // nothing is on its way to the log
  }
  static ClusterSimOptions options(FeatureLevel level) {
    ClusterSimOptions out;
    out.level = level;
    out.rebalance.maxMoves = 4;
    out.rebalance.handoff = HandoffMode::Acknowledged;
    out.rebalance.handoffTimeout = seconds(1);
    return out;
  }
  void cancelLongAgo() {
    EXPECT_TRUE(apply(ControlRebalance{{}, ControlRebalance::Action::Cancel}).applied());
    run(std::chrono::hours(1));
  }
  // Another node, with nothing in its memory.
  void runUnderTheNextLeader() {
    controller = Controller({member(2), node(2).spec.boot}, optionsOf(options_));
    consensus.leader = member(2);
    apply(AnnounceLeader{member(2)});
    controller.onBecomeLeader(state(), consensus, nowPair().steady, nowPair());
    run(std::chrono::hours(1));
  }
};

// It hands over at once, long before it would have planned.
TEST(UnluckyTiming, ADrainOfTheLeaderEndsAlsoWhenTheLastRebalanceWasCancelled) {
  Midway sim;
  sim.cancelLongAgo();
  sim.voterChanges.clear();
  ASSERT_TRUE(sim.apply(DrainNode{ClusterSim::member(1)}).applied());
  const auto handsOver = [&] {
    return !sim.voterChanges.empty() && sim.voterChanges.back().kind == VoterChange::Kind::TransferLeadership;
  };
  ASSERT_TRUE(sim.runUntil(handsOver, seconds(5)));
  sim.runUnderTheNextLeader();
  EXPECT_EQ(sim.copiesOf(1), 0u);
  EXPECT_EQ(sim.node(1).status, NodeStatus::Left);
}

// No operator cancels anything: the controller itself gives a plan up because its target is drained.
TEST(UnluckyTiming, ADrainDuringARebalanceSurvivesAChangeOfLeader) {
  Midway sim;
  ASSERT_TRUE(sim.apply(DrainNode{ClusterSim::member(5)}).applied());
  const LogIndex first = sim.state().rebalance->plan;
  ASSERT_TRUE(sim.runUntil([&] { return !sim.state().rebalance || sim.state().rebalance->plan != first; },
                           seconds(5)));
  sim.runUnderTheNextLeader();
  EXPECT_EQ(sim.copiesOf(5), 0u);
  EXPECT_EQ(sim.node(5).status, NodeStatus::Left);
}

// A node that was suspected for a moment is no reason.
TEST(UnluckyTiming, WhatAnOperatorCancelledStaysCancelledUnderTheNextLeader) {
  Midway sim;
  sim.cancelLongAgo();
  const std::size_t had = sim.copiesOf(5);
  ASSERT_TRUE(sim.apply(SetNodeStatus{ClusterSim::member(3), 0, NodeStatus::Suspect, {}, {}, {}}).applied());
  sim.run(std::chrono::minutes(1));
  ASSERT_EQ(sim.node(3).status, NodeStatus::Active);
  sim.runUnderTheNextLeader();
  EXPECT_EQ(sim.copiesOf(5), had);
}

// The operator has canceled the drain of node 3 after its first moves.
struct CanceledDrain : Midway {
  explicit CanceledDrain(FeatureLevel level = kNewestLevel) : Midway(level) {
    run(std::chrono::minutes(5));
    share = copiesOf(3);
    EXPECT_TRUE(apply(DrainNode{member(3)}).applied());
    EXPECT_TRUE(runUntil([&] { return copiesOf(3) + 3 < share; }, seconds(10)));
    run(milliseconds(100));
    cancelLongAgo();
  }
  std::size_t share = 0;  // Node 3 had this many copies before the drain.
};

TEST(UnluckyTiming, CanceledDrainStaysCanceledUnderTheNextLeader) {
  CanceledDrain sim;
  const std::size_t had = sim.copiesOf(3);
  ASSERT_GT(had, 0U);
  sim.restart(4);
  sim.runUnderTheNextLeader();
  EXPECT_EQ(sim.copiesOf(3), had);
}

TEST(UnluckyTiming, NextLeaderBeginsADrainThatWasRepeatedAfterACancel) {
  CanceledDrain sim;
  ASSERT_TRUE(sim.apply(UndrainNode{ClusterSim::member(3)}).applied());
  ASSERT_TRUE(sim.apply(DrainNode{ClusterSim::member(3)}).applied());
  sim.runUnderTheNextLeader();
  EXPECT_EQ(sim.node(3).status, NodeStatus::Left);
}

TEST(UnluckyTiming, NextLeaderRefillsANodeThatWasUndrainedAfterACancel) {
  CanceledDrain sim;
  ASSERT_TRUE(sim.apply(UndrainNode{ClusterSim::member(3)}).applied());
  sim.runUnderTheNextLeader();
  EXPECT_GE(sim.copiesOf(3) + 1, sim.share);
}

TEST(UnluckyTiming, NextLeaderFollowsAWeightThatChangedAfterACancel) {
  CanceledDrain sim;
  NodeSpec lighter = sim.node(4).spec;
  lighter.weight = 0;
  ASSERT_TRUE(sim.apply(UpdateNode{lighter}).applied());
  sim.runUnderTheNextLeader();
  EXPECT_EQ(sim.copiesOf(4), 0U);
}

// The logs of level 7 must replay to the same state.
TEST(UnluckyTiming, ChangeAfterACancelIsNotRecordedAtLevel7) {
  CanceledDrain sim(7);
  const FinishedRebalance canceled = sim.state().lastRebalance.value();
  ASSERT_TRUE(sim.apply(UndrainNode{ClusterSim::member(3)}).applied());
  EXPECT_EQ(sim.state().lastRebalance, canceled);
}

TEST(UnluckyTiming, ANodeThatJoinedBeforeAChangeOfLeaderGetsItsShare) {
  Midway sim;
  sim.cancelLongAgo();
  sim.join(6);
  ASSERT_TRUE(sim.runUntil([&] { return sim.node(6).status == NodeStatus::Active; }, seconds(5)));
  sim.runUnderTheNextLeader();
  EXPECT_GT(sim.copiesOf(6), 0u);
}

TEST(UnluckyTiming, AFlappingNodeWithTheOnlyLiveCopyServesIt) {
  ClusterSimOptions options;
  options.replicationFactor = 2;
  ClusterSim sim(options, 5);
  sim.run(seconds(10));
  for (int i = 0; i < 2; ++i) {
    sim.kill(3);
    sim.run(seconds(4));
    ASSERT_EQ(sim.node(3).status, NodeStatus::Down);
    sim.restart(3);
    sim.run(seconds(2));
  }
  sim.kill(3);
  sim.run(seconds(4));
  sim.kill(2);
  sim.run(seconds(4));
  ASSERT_EQ(sim.node(2).status, NodeStatus::Down);
  ASSERT_GT(sim.state().health.partitionsOffline, 0u);
  sim.restart(3);
  sim.run(seconds(1));
  EXPECT_EQ(sim.node(3).status, NodeStatus::Active);
  EXPECT_EQ(headless(sim), 0u);
  sim.run(seconds(60));
}

TEST(UnluckyTiming, ANodeThatReturnsAfterItsEvictionGetsNothingBeforeItHasTheLog) {
  ClusterSim sim({}, 5);
  sim.kill(5);
  sim.run(seconds(30));
  ASSERT_EQ(sim.copiesOf(5), 0u);
  for (ConsensusMember& m : sim.consensus.members)
    if (m.member == ClusterSim::member(5)) m.catchUp = CatchUp::Behind;
  sim.controller.onConsensus(sim.consensus);
  sim.restart(5);
  sim.run(seconds(5));
  EXPECT_EQ(sim.copiesOf(5), 0u);
}

// It joined and died before it had caught up.
TEST(UnluckyTiming, ANodeThatDiedWhileJoiningIsJoiningAgain) {
  ClusterSim sim({}, 4);
  sim.join(5);
  sim.kill(5);
  const auto behind = [&] {
    for (ConsensusMember& m : sim.consensus.members)
      if (m.member == ClusterSim::member(5)) m.catchUp = CatchUp::Behind;
    sim.controller.onConsensus(sim.consensus);
  };
  for (int i = 0; i < 400; ++i) {
    behind();
    sim.run(milliseconds(10));
  }
  ASSERT_EQ(sim.node(5).status, NodeStatus::Down);
  behind();
  sim.restart(5);
  sim.run(seconds(5));
  EXPECT_EQ(sim.copiesOf(5), 0u);
  EXPECT_EQ(sim.node(5).status, NodeStatus::Joining);
}

// One voter has lost its power, which the leader has not noticed, when an operator removes another.
TEST(UnluckyTiming, ARemovalWhileAnotherVoterDiesDoesNotStopTheController) {
  ClusterSim sim({}, 4);
  ASSERT_EQ(sim.voters(), 3u);
  std::vector<std::uint64_t> others;
  for (const ConsensusMember& m : sim.consensus.members)
    if (m.vote == Vote::Voter && m.member != ClusterSim::member(1)) others.push_back(m.member.value);
  sim.kill(others[0]);
  sim.run(milliseconds(300));
  ASSERT_EQ(sim.controller.whyNotRemove(ClusterSim::member(others[1]), RemoveNode::Consent::KeepLastCopies),
            "");
  ASSERT_TRUE(sim.apply(RemoveNode{ClusterSim::member(others[1]), LeaveReason::RemovedByAdmin,
                                   RemoveNode::Consent::KeepLastCopies})
                  .applied());
  for (ConsensusMember& m : sim.consensus.members)
    if (m.member == ClusterSim::member(others[0])) m.contact = Contact::Silent;
  sim.controller.onConsensus(sim.consensus);
  sim.run(seconds(60));
  EXPECT_EQ(sim.node(others[0]).status, NodeStatus::Down);
  EXPECT_EQ(headless(sim), 0u);
  EXPECT_EQ(sim.voters(), 3u);
  EXPECT_EQ(sim.consensus.find(ClusterSim::member(others[1])), nullptr);
}

}  // namespace
}  // namespace clusterkit
