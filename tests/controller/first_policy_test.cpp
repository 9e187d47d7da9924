// The cluster adopts the first leader's rebalance settings, and from then on only the cluster's settings
// apply.
#include "controller/first_policy.hpp"

#include <gtest/gtest.h>

#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;
using test::ClusterSim;

// This is the field number of `grace` in the policy.
constexpr std::uint32_t kGrace = 2;

TEST(FirstPolicy, AClusterWithoutOneGetsTheLeadersBeforeASecondNodeJoins) {
  ClusterSim sim({.rebalance = {.grace = seconds(3)}});
  sim.run(milliseconds(20));
  ASSERT_TRUE(sim.state().rebalancePolicy);
  EXPECT_EQ(sim.state().rebalancePolicy->grace, seconds(3));
  sim.join(2);
  sim.run(minutes(1));
  EXPECT_EQ(sim.proposed<SetRebalancePolicy>(), 1U);
}

TEST(FirstPolicy, ComesWithTheMigrationAndNeverBefore) {
  ClusterSim sim({.rebalance = {}, .level = 0});
  EXPECT_FALSE(firstPolicy(sim.state(), {}));
  ASSERT_TRUE(sim.apply(MigrateCluster{}).applied());
  sim.run(milliseconds(20));
  EXPECT_EQ(sim.state().rebalancePolicy, (RebalancePolicy{.version = sim.state().appliedIndex.value}));
}

TEST(FirstPolicy, WaitsForARebalanceThatBeganInAnotherMode) {
  ClusterSim sim({.rebalance = {.handoff = HandoffMode::Safe}, .level = 0});
  sim.join(2);
  const MemberId first = ClusterSim::member(1), second = ClusterSim::member(2);
  ASSERT_TRUE(sim.apply(SetNodeStatus{second, 0, NodeStatus::Active, {}, {}, {}}).applied());
  StartRebalance start{sim.state().mapEpoch(), RebalanceTrigger::Manual, {}, HandoffMode::Acknowledged, {}};
  start.moves.push_back({PartitionId(0), {first, second}});
  ASSERT_TRUE(sim.apply(start).applied());
  ASSERT_TRUE(sim.apply(MigrateCluster{}).applied());
  sim.run(seconds(1));
  EXPECT_FALSE(sim.state().rebalancePolicy) << "the mode cannot change while a rebalance is in progress";
  sim.apply(ControlRebalance{{}, ControlRebalance::Action::Cancel});
  sim.run(seconds(1));
  EXPECT_TRUE(isSafe(sim.state()));
}

TEST(FirstPolicy, TheClustersSettingsCountAndNotTheLeadersOwn) {
  ClusterSim sim({.rebalance = {.grace = milliseconds(500)}}, 3);
  ASSERT_TRUE(sim.apply(SetRebalancePolicy{{.grace = minutes(10)}, {kGrace}, {}}).applied());
  sim.join(4);
  sim.run(seconds(10));
  const std::size_t copies = sim.copiesOf(4);
  ASSERT_GT(copies, 0U);
  sim.kill(4);
  sim.run(minutes(1));
  EXPECT_EQ(sim.copiesOf(4), copies) << "it may come back";
  ASSERT_TRUE(sim.apply(SetRebalancePolicy{{.grace = seconds(5)}, {kGrace}, {}}).applied());
  sim.run(seconds(2));
  EXPECT_EQ(sim.copiesOf(4), 0U) << "it is away for longer than that";
}

TEST(FirstPolicy, ARebalanceHasTheModeOfTheCluster) {
  ClusterSim sim({.rebalance = {}});
  sim.run(milliseconds(20));
  ASSERT_TRUE(sim.apply(SetRebalancePolicy{{.handoff = HandoffMode::Safe}, {}, {}}).applied());
  sim.join(2);
  sim.run(seconds(3));
  ASSERT_TRUE(sim.state().rebalance);
  EXPECT_EQ(sim.state().rebalance->handoff, HandoffMode::Safe);
}

}  // namespace
}  // namespace clusterkit
