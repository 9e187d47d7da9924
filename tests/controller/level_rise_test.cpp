// The leader raises the feature level some time after the last node was upgraded.
#include <gtest/gtest.h>

#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;
using test::ClusterSim;

void restartAs(ClusterSim& sim, std::uint64_t n, const std::string& version) {
  sim.runAgain(n);
  NodeSpec spec = sim.node(n).spec;
  spec.boot = ClusterSim::spec(n).boot + sim.boots[ClusterSim::member(n)];
  spec.version = version;
  ASSERT_TRUE(sim.apply(RejoinNode{spec, {}}).applied());
}

void upgradeAll(ClusterSim& sim, const std::string& version = "0.2.0+level.1") {
  for (const std::uint64_t n : {3, 2, 1}) {
    restartAs(sim, n, version);
    sim.run(minutes(1));
  }
}

TEST(LevelRise, ComesTenMinutesAfterTheLastNodeWasUpgraded) {
  ClusterSim sim({}, 3);
  upgradeAll(sim);
  sim.run(minutes(8));
  EXPECT_EQ(sim.state().level, 0U);
  sim.run(minutes(1) + seconds(1));
  EXPECT_EQ(sim.state().level, 1U);
  EXPECT_EQ(sim.proposed<RaiseLevel>(), 1U);
}

TEST(LevelRise, GoesToLevel3InOneStepFromEachLevelBefore) {
  for (const FeatureLevel level : {0U, 1U, 2U}) {
    ClusterSim sim({.rebalance = {}, .level = level}, 3);
    upgradeAll(sim, "0.4.0+level.3");
    sim.run(minutes(8));
    EXPECT_EQ(sim.state().level, level);
    sim.run(minutes(1) + seconds(1));
    EXPECT_EQ(sim.state().level, 3U);
    EXPECT_EQ(sim.proposed<RaiseLevel>(), 1U);
  }
}

TEST(LevelRise, GoesNoFurtherThanTheOldestNodeKnows) {
  ClusterSim sim({}, 3);
  upgradeAll(sim, "0.3.0+level.2");
  restartAs(sim, 2, "0.1.0+level.1");
  sim.run(minutes(30));
  EXPECT_EQ(sim.state().level, 1U);
}

TEST(LevelRise, WaitsAnewForANodeThatWentBackToItsOldVersion) {
  ClusterSim sim({}, 3);
  upgradeAll(sim);
  sim.run(minutes(5));
  restartAs(sim, 2, "0.1.0");
  sim.run(minutes(30));
  EXPECT_EQ(sim.state().level, 0U);
  restartAs(sim, 2, "0.2.0+level.1");
  sim.run(minutes(9));
  EXPECT_EQ(sim.state().level, 0U);
  sim.run(minutes(2));
  EXPECT_EQ(sim.state().level, 1U);
}

// It may be down to get its old version back.
TEST(LevelRise, WaitsForAnUpgradedNodeThatIsDown) {
  ClusterSim sim({}, 3);
  upgradeAll(sim);
  sim.kill(3);
  sim.run(minutes(30));
  EXPECT_EQ(sim.state().level, 0U);
  restartAs(sim, 3, "0.2.0+level.1");
  sim.run(minutes(11));
  EXPECT_EQ(sim.state().level, 1U);
}

TEST(LevelRise, WaitsForANodeThatRunsAgainAndHasNotAnnouncedItsVersion) {
  ClusterSim sim({}, 3);
  upgradeAll(sim);
  sim.run(minutes(5));
  sim.runAgain(3);
  sim.run(minutes(30));
  EXPECT_EQ(sim.state().level, 0U);
  sim.announce(3);
  sim.run(minutes(11));
  EXPECT_EQ(sim.state().level, 1U);
}

TEST(LevelRise, WaitsForAnOldNodeThatIsDown) {
  ClusterSim sim({}, 3);
  sim.kill(3);
  sim.run(seconds(10));
  restartAs(sim, 2, "0.2.0+level.1");
  restartAs(sim, 1, "0.2.0+level.1");
  sim.run(minutes(30));
  EXPECT_EQ(sim.state().level, 0U);
  EXPECT_EQ(sim.proposed<RaiseLevel>(), 0U) << "an older node would stop at it";
}

}  // namespace
}  // namespace clusterkit
