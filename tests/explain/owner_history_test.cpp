// The last changes of each partition's owners, as apply keeps them.
#include "base/cluster_generation.hpp"
#include "cluster/apply/restored_state.hpp"
#include "cluster/codec/snapshot.hpp"
#include "explain/situation_fixture.hpp"

namespace clusterkit::test {
namespace {

std::vector<PastOwners> historyOf(const ClusterState& state, PartitionId partition) {
  return changesIn(*state.ownerHistory.find(BigEndianKey(partition)));
}

TEST(OwnerHistory, HasTimeEpochNodesAndReasonOfEachChange) {
  ClusterSim sim(newestOptions(), 3);
  const PartitionId partition = firstLedBy(sim, 2);
  sim.kill(2);
  sim.run(seconds(3));
  const auto changes = historyOf(sim.state(), partition);
  ASSERT_GE(changes.size(), 3U);
  EXPECT_EQ(reasonOf(changes[0]), "failover");
  EXPECT_EQ(changes[0].at, sim.node(2).absentSince);
  EXPECT_EQ(changes[0].epoch, sim.map().epochOf(partition));
  EXPECT_EQ(changes[0].owners.back(), "node-2");
  EXPECT_EQ(reasonOf(changes[1]), "rebalance");
  EXPECT_EQ(changes[1].trigger, RebalanceTrigger::NodeJoin);
  EXPECT_EQ(changes[1].owners.front(), "node-2");
  EXPECT_EQ(reasonOf(changes.back()), "initial_assignment");
}

TEST(OwnerHistory, KeepsTheNewestSixteenThroughASnapshot) {
  ClusterSim sim(newestOptions(), 2);
  for (int i = 0; i < 20; ++i) {
    const auto owners = sim.map().ownersOf(PartitionId(0));
    ASSERT_TRUE(sim.apply(PromoteReplicas{sim.state().mapEpoch(), {{PartitionId(0), {owners[1], owners[0]}}}})
                    .applied());
  }
  const auto changes = historyOf(sim.state(), PartitionId(0));
  ASSERT_EQ(changes.size(), kKeptOwnerChanges);
  EXPECT_EQ(changes.front().epoch, sim.map().epochOf(PartitionId(0)));
  EXPECT_EQ(changes.back().epoch.value + 15, changes.front().epoch.value);
  EXPECT_EQ(historyOf(std::get<ClusterState>(readSnapshot(writeSnapshot(sim.state()))), PartitionId(0)),
            changes);
}

TEST(OwnerHistory, IsExplainedAsUnknownIfItIsDamaged) {
  const ClusterSim sim(newestOptions(), 2);
  const PartitionId partition(0);
  explain::Situation situation = situationIn(sim);
  situation.state.ownerHistory.set(BigEndianKey(partition), OwnerHistory{partition, {}}, 0);
  EXPECT_THAT(explain::explainPartition(situation, partition).reasons,
              testing::Contains(testing::HasSubstr("the stored history of owners is damaged")));
}

TEST(OwnerHistory, BeginsWhenTheFeatureLevelRises) {
  ClusterSim sim({.rebalance = {}, .level = 1}, 2);
  EXPECT_TRUE(sim.state().ownerHistory.empty());
  for (const std::uint64_t n : {1U, 2U}) {
    NodeSpec spec = sim.node(n).spec;
    spec.version = versionWithLevel("0.3.0", 2);
    sim.apply(UpdateNode{spec});
  }
  ASSERT_TRUE(sim.apply(RaiseLevel{2}).applied());
  const auto changes = historyOf(sim.state(), PartitionId(31));
  ASSERT_EQ(changes.size(), 1U);
  EXPECT_EQ(reasonOf(changes[0]), "upgrade");
  EXPECT_EQ(changes[0].owners.size(), 2U);
}

TEST(OwnerHistory, OutlivesARestoreWhichIsOneMarkedChange) {
  const ClusterSim sim(newestOptions(HandoffMode::Immediate, 3), 3);
  auto expected = historyOf(sim.state(), PartitionId(0));
  const ClusterState restored = restoredState(
      sim.state(), {*nextGeneration(sim.state().facts->id, 1), MemberId(1), {}, {}, sim.nowPair().wall});
  const auto changes = historyOf(restored, PartitionId(0));
  EXPECT_EQ(reasonOf(changes[0]), "restore");
  EXPECT_THAT(changes[0].owners, testing::ElementsAre("node-1"));
  expected.insert(expected.begin(), changes[0]);
  EXPECT_EQ(changes, expected);
}

}  // namespace
}  // namespace clusterkit::test
