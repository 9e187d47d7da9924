// Tests the brake for mass failures, and that an upgraded cluster gets neither it nor strict zones.
#include <gtest/gtest.h>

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

  test::ClusterSim sim_{{.partitions = 36, .maxVoters = 1, .rebalance = {}, .level = 3}, 6};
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

TEST(UpgradedCluster, HasNeitherStrictZonesNorTheBrake) {
  test::ClusterSim sim({.rebalance = {.strictZones = true, .massFailureGrace = 1h}, .level = 2}, 2);
  EXPECT_EQ(zonePriorityOf(sim.state()), ZonePriority::Balance);
  EXPECT_EQ(sim.state().rebalancePolicy->massFailureGrace, 0s);
  for (const std::uint32_t option : {kStrictZonesOption, kMassFailureGraceOption})
    EXPECT_FALSE(sim.apply(SetRebalancePolicy{{}, {option}}).applied());
}

}  // namespace
}  // namespace clusterkit
