// The leader raises the feature level some time after the last node was upgraded.
#include <gtest/gtest.h>

#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;
using test::ClusterSim;

constexpr const char* kOldVersion = "0.8.0+level.7";
constexpr const char* kNewVersion = "0.9.0+level.8";

void restartAs(ClusterSim& sim, std::uint64_t n, const std::string& version) {
  sim.runAgain(n);
  NodeSpec spec = sim.node(n).spec;
  spec.boot = ClusterSim::spec(n).boot + sim.boots[ClusterSim::member(n)];
  spec.version = version;
  ASSERT_TRUE(sim.apply(RejoinNode{spec, {}}).applied());
}

void upgradeAll(ClusterSim& sim, const std::string& version = kNewVersion) {
  for (const std::uint64_t n : {3, 2, 1}) {
    restartAs(sim, n, version);
    sim.run(minutes(1));
  }
}

TEST(LevelRise, ComesTenMinutesAfterTheLastNodeWasUpgraded) {
  ClusterSim sim({}, 3);
  upgradeAll(sim);
  sim.run(minutes(8));
  EXPECT_EQ(sim.state().level, 7U);
  sim.run(minutes(1) + seconds(1));
  EXPECT_EQ(sim.state().level, 8U);
  EXPECT_EQ(sim.proposed<RaiseLevel>(), 1U);
}

TEST(LevelRise, GoesNoFurtherThanTheOldestNodeKnows) {
  ClusterSim sim({}, 3);
  upgradeAll(sim, "0.10.0+level.9");
  restartAs(sim, 2, kNewVersion);
  sim.run(minutes(30));
  EXPECT_EQ(sim.state().level, 8U);
}

TEST(LevelRise, WaitsAnewForANodeThatWentBackToItsOldVersion) {
  ClusterSim sim({}, 3);
  upgradeAll(sim);
  sim.run(minutes(5));
  restartAs(sim, 2, kOldVersion);
  sim.run(minutes(30));
  EXPECT_EQ(sim.state().level, 7U);
  restartAs(sim, 2, kNewVersion);
  sim.run(minutes(9));
  EXPECT_EQ(sim.state().level, 7U);
  sim.run(minutes(2));
  EXPECT_EQ(sim.state().level, 8U);
}

// It may be down to get its old version back.
TEST(LevelRise, WaitsForAnUpgradedNodeThatIsDown) {
  ClusterSim sim({}, 3);
  upgradeAll(sim);
  sim.kill(3);
  sim.run(minutes(30));
  EXPECT_EQ(sim.state().level, 7U);
  restartAs(sim, 3, kNewVersion);
  sim.run(minutes(11));
  EXPECT_EQ(sim.state().level, 8U);
}

TEST(LevelRise, WaitsForANodeThatRunsAgainAndHasNotAnnouncedItsVersion) {
  ClusterSim sim({}, 3);
  upgradeAll(sim);
  sim.run(minutes(5));
  sim.runAgain(3);
  sim.run(minutes(30));
  EXPECT_EQ(sim.state().level, 7U);
  sim.announce(3);
  sim.run(minutes(11));
  EXPECT_EQ(sim.state().level, 8U);
}

TEST(LevelRise, WaitsForAnOldNodeThatIsDown) {
  ClusterSim sim({}, 3);
  sim.kill(3);
  sim.run(seconds(10));
  restartAs(sim, 2, kNewVersion);
  restartAs(sim, 1, kNewVersion);
  sim.run(minutes(30));
  EXPECT_EQ(sim.state().level, 7U);
  EXPECT_EQ(sim.proposed<RaiseLevel>(), 0U) << "an older node would stop at it";
}

}  // namespace
}  // namespace clusterkit
