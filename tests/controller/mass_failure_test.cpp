// Tests the brake for mass failures, and that an upgraded cluster gets neither it nor strict zones.
#include <gtest/gtest.h>

#include <random>

#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

class Brake : public testing::Test {
 protected:
  Brake() { setGrace(1min); }
  void setGrace(Duration grace) {
    EXPECT_TRUE(
        sim_.apply(SetRebalancePolicy{{.massFailureGrace = grace}, {kMassFailureGraceOption}}).applied());
  }
  void lose(std::initializer_list<std::uint64_t> nodes) {
    for (const std::uint64_t n : nodes) sim_.kill(n);
    sim_.run(15s);
  }
  bool holds() const { return sim_.controller.massFailure(sim_.nowPair()).has_value(); }

  test::ClusterSim sim_{{.partitions = 36, .maxVoters = 1, .rebalance = {}}, 6};
};

TEST_F(Brake, FailsOverAtOnceAndCopiesAfterTheLongerGrace) {
  lose({5, 6});
  EXPECT_TRUE(holds());
  EXPECT_EQ(sim_.primariesOf(5) + sim_.primariesOf(6), 0U);
  sim_.run(40s);
  EXPECT_EQ(sim_.copiesOf(5), 18U);
  sim_.run(10s);
  EXPECT_EQ(sim_.copiesOf(5) + sim_.copiesOf(6), 0U);
  EXPECT_FALSE(holds());
}

TEST_F(Brake, IgnoresFailuresThatAreRepairedOneByOne) {
  for (const std::uint64_t n : {6U, 5U, 4U}) {
    lose({n});
    EXPECT_EQ(sim_.copiesOf(n), 0U);
  }
}

TEST_F(Brake, IgnoresASmallShareOfTheNodes) {
  sim_.join(7);
  sim_.run(3s);
  lose({5, 6});
  EXPECT_EQ(sim_.copiesOf(5), 0U);
}

TEST_F(Brake, ManualRebalanceReleasesOnlyTheCurrentFailure) {
  lose({5, 6});
  sim_.controller.requestRebalance();
  sim_.run(2s);
  EXPECT_EQ(sim_.copiesOf(5), 0U);
  lose({3, 4});
  EXPECT_TRUE(holds());
  setGrace(0s);
  EXPECT_FALSE(holds());
}

TEST_F(Brake, LastNodeGetsAnotherGraceWhenTheOthersReturn) {
  lose({5, 6});
  sim_.restart(5);
  sim_.run(8s);
  EXPECT_EQ(sim_.copiesOf(6), 18U);
  sim_.run(4s);
  EXPECT_EQ(sim_.copiesOf(6), 0U);
}

TEST_F(Brake, HoldsUnderANewLeader) {
  lose({5, 6});
  sim_.controller.onBecomeLeader(sim_.state(), sim_.consensus, std::nullopt, sim_.nowPair());
  sim_.run(15s);
  EXPECT_EQ(sim_.copiesOf(5), 18U);
}

TEST_F(Brake, EndsWhenNewNodesReplaceTheFailedOnes) {
  for (const std::uint64_t old : {5U, 3U, 15U}) {
    lose({old, old + 1});
    ASSERT_TRUE(holds());
    ASSERT_EQ(sim_.state().health.partitionsOffline, 0U);
    sim_.join(old + 10);
    sim_.join(old + 11);
    sim_.run(3s);
    EXPECT_EQ(sim_.state().health.partitionsUnderReplicated, 0U);
  }
}

TEST(MassFailure, IsNoneWhenTheReplacementsHaveJoinedShortlyBefore) {
  for (const Duration age : {1min, 60min}) {
    test::ClusterSim sim({.maxVoters = 1, .rebalance = {}}, 4);
    ASSERT_TRUE(sim.apply(SetRebalancePolicy{{.massFailureGrace = 1h}, {kMassFailureGraceOption}}).applied());
    sim.now += age;
    for (const std::uint64_t n : {5U, 6U}) sim.join(n);
    sim.run(5s);
    for (const std::uint64_t n : {3U, 4U}) sim.kill(n);
    sim.run(15s);
    EXPECT_EQ(sim.copiesOf(3) == 0, age == 60min);
  }
}

TEST_F(Brake, RepairsAllButTheOfflinePartitionsWhenReplacementsJoin) {
  lose({3, 4, 5, 6});
  const std::uint32_t offline = sim_.state().health.partitionsOffline;
  sim_.join(7);
  sim_.run(3s);
  EXPECT_GT(sim_.state().health.partitionsUnderReplicated, 0U) << "one node does not replace four";
  for (const std::uint64_t n : {8U, 9U}) sim_.join(n);
  sim_.controller.onBecomeLeader(sim_.state(), sim_.consensus, std::nullopt, sim_.nowPair());
  sim_.run(15s);
  EXPECT_EQ(sim_.state().health.partitionsUnderReplicated, 0U);
  EXPECT_EQ(sim_.state().health.partitionsOffline, offline);
  sim_.run(50s);
  EXPECT_EQ(sim_.state().health.partitionsOffline, 0U);
}

// The parameter tells whether the nodes join before the failure, so that their moves are pending.
class BrakeWithJoins : public Brake, public testing::WithParamInterface<bool> {};
INSTANTIATE_TEST_SUITE_P(JoinFirst, BrakeWithJoins, testing::Bool());

TEST_P(BrakeWithJoins, KeepsTheOwnersOfPartitionsThatAreOffline) {
  const PartitionMap before = sim_.map();
  const auto join = [this] {
    for (const std::uint64_t n : {7U, 8U, 9U}) sim_.join(n);
  };
  if (GetParam()) {
    constexpr std::uint32_t kDelayOption = 1;
    ASSERT_TRUE(sim_.apply(SetRebalancePolicy{{.delay = 1min}, {kDelayOption}}).applied());
    join();
    sim_.run(3s);
    const RebalancePlan plan = computePlan(sim_.controller.planInput(sim_.nowPair()));
    ASSERT_TRUE(sim_.apply(StartRebalance{sim_.state().mapEpoch(),
                                          RebalanceTrigger::Manual,
                                          {},
                                          HandoffMode::Immediate,
                                          plan.ownerChanges()})
                    .applied());
    ASSERT_TRUE(sim_.apply(ControlRebalance{{}, ControlRebalance::Action::Pause}).applied());
  }
  lose({3, 4, 5, 6});
  if (GetParam())
    ASSERT_TRUE(sim_.apply(ControlRebalance{{}, ControlRebalance::Action::Resume}).applied());
  else
    join();
  sim_.run(15s);
  EXPECT_FALSE(sim_.state().rebalance);
  EXPECT_GT(sim_.copiesOf(9), 0U);
  EXPECT_GT(sim_.state().health.partitionsOffline, 0U);
  for (std::uint32_t p = 0; p < before.partitionCount(); ++p) {
    const auto owners = before.ownersOf(PartitionId(p));
    if (std::ranges::any_of(owners, [this](MemberId m) { return !sim_.dead.contains(m); })) continue;
    EXPECT_TRUE(std::ranges::is_permutation(owners, sim_.map().ownersOf(PartitionId(p)))) << p;
  }
}

class BrakeUnderChanges : public Brake, public testing::WithParamInterface<unsigned> {};
INSTANTIATE_TEST_SUITE_P(Seeds, BrakeUnderChanges, testing::Range(1U, 9U));

TEST_P(BrakeUnderChanges, ReplacesNoCopyBeforeTheGraceEnds) {
  std::mt19937 random(GetParam());
  lose({5, 6});
  const PartitionMap before = sim_.map();
  for (int step = 0; step < 8; ++step) {
    const std::uint64_t n = 2 + random() % 3;
    if (random() % 3 == 0)
      sim_.controller.onBecomeLeader(sim_.state(), sim_.consensus, std::nullopt, sim_.nowPair());
    else if (sim_.dead.contains(MemberId(n)))
      sim_.restart(n);
    else
      sim_.kill(n);
    sim_.run(1s * (1 + random() % 5));
    for (std::uint32_t p = 0; p < before.partitionCount(); ++p)
      ASSERT_TRUE(
          std::ranges::is_permutation(before.ownersOf(PartitionId(p)), sim_.map().ownersOf(PartitionId(p))));
  }
  sim_.run(70s);
  EXPECT_FALSE(holds());
}

TEST(UpgradedCluster, HasNeitherStrictZonesNorTheBrake) {
  test::ClusterSim sim({.rebalance = {.strictZones = true, .massFailureGrace = 1h}}, 2);
  EXPECT_EQ(zonePriorityOf(sim.state()), ZonePriority::Balance);
  EXPECT_EQ(sim.state().rebalancePolicy->massFailureGrace, 0s);
}

}  // namespace
}  // namespace clusterkit
