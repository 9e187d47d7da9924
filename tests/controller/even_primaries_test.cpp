// Primaries return to nodes that have been up and in sync for a while, and move to pinned nodes.
#include <gmock/gmock.h>

#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using std::chrono::minutes;
using test::milliseconds;
using test::seconds;
using testing::ElementsAre;

struct EvenSim : test::ClusterSim {
  explicit EvenSim(std::uint64_t count = 3, RebalancePolicy policy = {.evenAfter = minutes(1)})
      : ClusterSim({.partitions = 24, .rebalance = policy, .level = kNewestLevel}), nodes(count) {
    run(milliseconds(50));
    EXPECT_TRUE(apply(SetRebalancePolicy{policy}).applied());
    for (std::uint64_t n = 2; n <= count; ++n) join(n);
    runAndReport(seconds(5));
    proposals.clear();
  }

  void bounce(std::uint64_t n) {
    kill(n);
    run(seconds(3));
    restart(n);
    run(seconds(1));
  }
  // Runs the cluster with application stores that report each copy at once.
  void runAndReport(Duration duration) {
    for (const Duration end = now + duration; now < end; run(milliseconds(100))) {
      const ClusterState seen = state();
      for (const auto& entry : seen.copies)
        for (const FillingOwner& copier : entry.value.filling)
          apply(ReportPartitionReady{entry.value.partition, copier.member, copier.order});
      for (const auto& entry : seen.handoffs)
        for (const MemberId copier : isSafe(seen) ? Owners() : entry.value.waiting)
          apply(ReportPartitionReady{entry.value.partition, copier, entry.value.id});
    }
  }
  std::vector<std::size_t> primaries() const {
    std::vector<std::size_t> all;
    for (std::uint64_t n = 1; n <= nodes; ++n) all.push_back(primariesOf(n));
    return all;
  }
  std::vector<RebalanceTrigger> triggers() const {
    std::vector<RebalanceTrigger> all;
    for (const CommandBody& body : proposals)
      if (const auto* start = std::get_if<StartRebalance>(&body)) all.push_back(start->trigger);
    return all;
  }
  void pin(PartitionId partition, std::uint64_t n) {
    EXPECT_TRUE(apply(PinPrimary{partition, spec(n).id}).applied());
  }
  PartitionId firstPartition(const auto& fits) const {
    PartitionId partition;
    while (!fits(partition)) ++partition.value;
    return partition;
  }
  PartitionId replicaAt(std::uint64_t n) const {
    return firstPartition(
        [&](PartitionId p) { return map().owns(member(n), p) && map().primaryOf(p) != member(n); });
  }

  std::uint64_t nodes;
};

TEST(EvenPrimaries, ComeBackAMinuteAfterARollingRestartAndThenNothingMoves) {
  for (const HandoffMode mode : {HandoffMode::Immediate, HandoffMode::Acknowledged, HandoffMode::Safe}) {
    SCOPED_TRACE(toString(mode));
    EvenSim sim(3, {.handoff = mode, .evenAfter = minutes(1)});
    for (const std::uint64_t n : {2u, 3u}) {
      sim.bounce(n);
      sim.runAndReport(seconds(1));
    }
    sim.run(seconds(45));
    EXPECT_EQ(sim.primariesOf(3), 0u);
    EXPECT_THAT(sim.triggers(), ElementsAre());
    sim.run(seconds(20));
    EXPECT_THAT(sim.primaries(), ElementsAre(8, 8, 8));
    EXPECT_THAT(sim.triggers(), testing::Each(RebalanceTrigger::Uneven));
    const PartitionMap even = sim.map();
    sim.run(minutes(5));
    EXPECT_EQ(sim.map(), even);
  }
}

TEST(EvenPrimaries, EachNodeWaitsForItselfAndGetsNoMoreThanItsShare) {
  EvenSim sim;
  sim.bounce(2);
  sim.run(seconds(30));
  sim.bounce(3);
  sim.bounce(2);
  sim.run(seconds(57));
  EXPECT_THAT(sim.primaries(), ElementsAre(16, 0, 8));
  sim.run(seconds(5));
  EXPECT_THAT(sim.primaries(), ElementsAre(8, 8, 8));
}

TEST(EvenPrimaries, StayWhereAFailoverHasPutThemWhileTheNodeMayReturn) {
  EvenSim sim(4);
  sim.run(minutes(2));
  sim.proposals.clear();
  sim.kill(4);
  sim.run(seconds(8));
  EXPECT_THAT(sim.triggers(), ElementsAre());
}

TEST(EvenPrimaries, WaitForACopyThatNobodyReports) {
  EvenSim sim(4);
  sim.run(minutes(2));
  SteadyNodes steady;
  const std::vector<PlacementNode> fourth{{sim.member(4), "node-4", {}, 1, NodeStanding::Available}};
  steady.observe(sim.state(), fourth, {}, MonotonicTime(minutes(1)));
  sim.kill(3);
  sim.run(seconds(20));  // the others get its copies
  steady.observe(sim.state(), fourth, {}, MonotonicTime(minutes(9)));
  EXPECT_EQ(steady.since(sim.member(4)), MonotonicTime(minutes(9)));
}

TEST(EvenPrimaries, FollowTheWeightsAndMoveNoCopy) {
  EvenSim sim(4);
  NodeSpec heavy = sim.node(2).spec;
  heavy.weight = 3;
  sim.apply(UpdateNode{heavy});
  sim.run(seconds(3));
  const auto before = sim.primaries();
  ASSERT_EQ(sim.primariesOf(2), 12u);
  sim.mostMovesAtOnce = 0;
  sim.bounce(2);
  sim.run(seconds(61));
  EXPECT_EQ(sim.primaries(), before);
  EXPECT_EQ(sim.mostMovesAtOnce, 0u);
}

TEST(EvenPrimaries, StayWhereTheyAreUntilTheOperatorOfAnOlderClusterAgrees) {
  test::ClusterSim sim({.partitions = 24, .rebalance = {.evenAfter = minutes(1)}, .level = kNewestLevel}, 3);
  EXPECT_EQ(sim.state().rebalancePolicy->evenAfter, Duration{}) << "whatever the leader's configuration says";
  sim.restart(2);
  sim.run(minutes(3));
  EXPECT_EQ(sim.primariesOf(2), 0u);
  ASSERT_TRUE(sim.apply(SetRebalancePolicy{{.evenAfter = minutes(1)}, {kEvenAfterOption}}).applied());
  sim.run(seconds(1));
  EXPECT_EQ(sim.primariesOf(2), 8u);
}

TEST(EvenPrimaries, WithSafeHandoffTheMinuteBeginsWhenTheNodeIsWhole) {
  EvenSim sim(3, {.handoff = HandoffMode::Safe, .evenAfter = minutes(1)});
  sim.bounce(2);
  sim.run(minutes(3));
  sim.runAndReport(seconds(55));
  EXPECT_THAT(sim.triggers(), ElementsAre());
  sim.run(seconds(10));
  EXPECT_THAT(sim.primaries(), ElementsAre(8, 8, 8));
  EXPECT_FALSE(sim.state().rebalance);
}

TEST(EvenPrimaries, ANodeThatRestartsAgainAndAgainGetsNone) {
  EvenSim sim;
  for (int i = 0; i < 6; ++i) {
    sim.restart(2);
    sim.run(seconds(50));
    EXPECT_EQ(sim.primariesOf(2), 0u);
  }
  sim.run(minutes(2));
  EXPECT_THAT(sim.primaries(), ElementsAre(8, 8, 8));
}

TEST(EvenPrimaries, ANewLeaderCountsAnew) {
  EvenSim sim;
  sim.bounce(2);
  sim.run(seconds(40));
  sim.controller.onBecomeLeader(sim.state(), sim.consensus, std::nullopt, sim.nowPair());
  sim.run(seconds(55));
  EXPECT_EQ(sim.primariesOf(2), 0u);
  sim.run(seconds(10));
  EXPECT_EQ(sim.primariesOf(2), 8u);
}

TEST(EvenPrimaries, TheMinuteBeginsWhenTheFollowedServiceIsWellAgain) {
  EvenSim sim;
  ServiceRecord service;
  service.spec.service = service.spec.id = "kv";
  service.checks.emplace_back().spec.id = "kv";
  service.checks.back().status = CheckStatus::Passing;
  for (const char* node : {"node-1", "node-2", "node-3"}) {
    service.node = node;
    ASSERT_TRUE(sim.apply(RegisterService{service}).applied());
  }
  ASSERT_TRUE(sim.apply(SetRebalancePolicy{{.follow = "kv", .evenAfter = minutes(1)}}).applied());
  sim.apply(SetCheckStatuses{"node-2", {{"kv", CheckStatus::Critical, ""}}});
  sim.run(seconds(5));
  sim.apply(SetCheckStatuses{"node-2", {{"kv", CheckStatus::Passing, ""}}});
  sim.run(seconds(58));
  EXPECT_EQ(sim.primariesOf(2), 0u);
  sim.run(seconds(4));
  EXPECT_EQ(sim.primariesOf(2), 8u);
}

TEST(EvenPrimaries, WhatAnOperatorCancelledIsNotDoneAgain) {
  EvenSim sim;
  sim.bounce(2);
  sim.options_.commitDelay = milliseconds(100);
  ASSERT_TRUE(sim.runUntil([&] { return sim.state().rebalance.has_value(); }, seconds(70)));
  ASSERT_TRUE(sim.apply(ControlRebalance{{}, ControlRebalance::Action::Cancel}).applied());
  sim.run(minutes(3));
  EXPECT_EQ(sim.primariesOf(2), 0u);
}

TEST(PinnedPrimaries, MoveAtOnceAlsoWhereNothingElseDoes) {
  EvenSim sim(3, {});
  sim.bounce(3);
  const PartitionId partition = sim.replicaAt(3);
  sim.pin(partition, 3);
  sim.run(milliseconds(500));
  EXPECT_EQ(sim.map().primaryOf(partition), EvenSim::member(3));
  sim.run(minutes(2));
  EXPECT_EQ(sim.primariesOf(3), 1u);
  EXPECT_THAT(sim.triggers(), ElementsAre(RebalanceTrigger::Pin));
}

TEST(PinnedPrimaries, ANodeWithoutACopyServesWhenItHasReportedOne) {
  for (const HandoffMode mode : {HandoffMode::Acknowledged, HandoffMode::Safe}) {
    SCOPED_TRACE(toString(mode));
    EvenSim sim(4, {.handoff = mode, .evenAfter = minutes(1)});
    const PartitionId partition =
        sim.firstPartition([&](PartitionId p) { return !sim.map().owns(EvenSim::member(4), p); });
    sim.pin(partition, 4);
    sim.run(seconds(20));
    EXPECT_NE(sim.map().primaryOf(partition), EvenSim::member(4));
    sim.runAndReport(seconds(2));
    EXPECT_EQ(sim.map().primaryOf(partition), EvenSim::member(4));
    EXPECT_THAT(sim.triggers(), ElementsAre(RebalanceTrigger::Pin));
    EXPECT_THAT(sim.primaries(), ElementsAre(6, 6, 6, 6));
  }
}

TEST(PinnedPrimaries, FailOverAndComeBackAfterAMinuteAlsoWithoutEvenAfter) {
  EvenSim sim(3, {});
  const PartitionId partition = sim.replicaAt(2);
  sim.pin(partition, 2);
  sim.run(seconds(1));
  sim.bounce(2);
  sim.run(seconds(55));
  EXPECT_EQ(sim.primariesOf(2), 0u);
  sim.run(seconds(10));
  EXPECT_EQ(sim.map().primaryOf(partition), EvenSim::member(2));
  EXPECT_EQ(sim.primariesOf(2), 1u);
}

TEST(PinnedPrimaries, OutliveJoinsAndADrainOfTheirNode) {
  EvenSim sim;
  for (std::uint32_t p = 0; p < 12; ++p) sim.pin(PartitionId(p), 2);
  sim.join(++sim.nodes);
  sim.run(seconds(3));
  EXPECT_THAT(sim.primaries(), ElementsAre(4, 12, 4, 4));
  ASSERT_TRUE(sim.apply(DrainNode{EvenSim::member(2)}).applied());
  sim.run(seconds(3));
  EXPECT_EQ(sim.node(2).status, NodeStatus::Left);
  ASSERT_TRUE(sim.apply(UndrainNode{EvenSim::member(2)}).applied());
  sim.run(seconds(5));
  for (std::uint32_t p = 0; p < 12; ++p) EXPECT_EQ(sim.map().primaryOf(PartitionId(p)), EvenSim::member(2));
  for (std::uint32_t p = 0; p < 12; ++p) sim.apply(PinPrimary{PartitionId(p)});
  sim.run(seconds(61));
  EXPECT_THAT(sim.primaries(), ElementsAre(6, 6, 6, 6));
}

}  // namespace
}  // namespace clusterkit
