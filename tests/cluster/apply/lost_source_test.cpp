// The source of a hand-over is lost while only some of the new owners have their copies whole.
#include <gtest/gtest.h>

#include "base/cluster_generation.hpp"
#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {
namespace {

class LostSource : public StateFixture {
 protected:
  void SetUp() override {
    ClusterFacts facts = clusterFacts();
    facts.id = ClusterId(0x1122334400010001);
    create(facts);
    addActive(2);
    addActive(3);
  }
  LogIndex begin(std::vector<OwnerChange> moves) {
    std::vector<PartitionId> all;
    for (const auto& m : moves) all.push_back(m.partition);
    const Outcome start = run(plan(std::move(moves), HandoffMode::Acknowledged));
    EXPECT_TRUE(start.applied()) << start.message;
    const Outcome outcome = run(BeginMoves{start.index, all});
    EXPECT_TRUE(outcome.applied()) << outcome.message;
    return start.index;
  }
  void expectNodeTwoServes() {
    for (const auto& released : eventsOf<PartitionReleased>())
      EXPECT_NE(released.node, "node-2") << "the only live node with the data is told to drop it";
    EXPECT_TRUE(state().isLiveMember(state().partitions->primaryOf(PartitionId(0))));
    EXPECT_EQ(state().partitions->primaryOf(PartitionId(0)), MemberId(2));
    EXPECT_NE(conditionOf(state(), PartitionId(0)), PartitionCondition::Offline);
  }
};

TEST_F(LostSource, TheOldOwnerStaysFirstAndDiesAfterOneCopyIsWhole) {
  begin({{PartitionId(0), owners({1, 2, 3})}});
  ASSERT_TRUE(run(ReportPartitionReady{PartitionId(0), MemberId(2), {}}).applied());
  ASSERT_TRUE(run(status(1, NodeStatus::Down)).applied());
  expectNodeTwoServes();
}

TEST_F(LostSource, TheOldOwnerBecomesAReplicaAndDiesAfterOneCopyIsWhole) {
  begin({{PartitionId(0), owners({2, 3, 1})}});
  ASSERT_TRUE(run(ReportPartitionReady{PartitionId(0), MemberId(2), {}}).applied());
  ASSERT_TRUE(run(status(1, NodeStatus::Down)).applied());
  expectNodeTwoServes();
}

TEST_F(LostSource, TheOtherTargetDiesAfterTheOldOwner) {
  begin({{PartitionId(0), owners({2, 3})}});
  ASSERT_TRUE(run(ReportPartitionReady{PartitionId(0), MemberId(2), {}}).applied());
  ASSERT_TRUE(run(status(1, NodeStatus::Down)).applied());
  ASSERT_TRUE(run(status(3, NodeStatus::Down)).applied());
  expectNodeTwoServes();
}

// The survivor has its copy whole, the other new owner had not; the old owner is lost with the majority.
TEST_F(LostSource, ASurvivorKeepsWhatItHadCopiedWhole) {
  assign({{PartitionId(0), owners({3})}});
  begin({{PartitionId(0), owners({2, 1})}});
  ASSERT_TRUE(run(ReportPartitionReady{PartitionId(0), MemberId(2), {}}).applied());
  const ClusterId from = state().facts->id;
  const auto to = nextGeneration(from, 5);
  ASSERT_TRUE(to);
  const Outcome outcome = run(RecoverCluster{from, *to, MemberId(2)});
  ASSERT_TRUE(outcome.applied()) << outcome.message;
  expectNodeTwoServes();
}

// The report comes after the old owner was lost.
TEST_F(LostSource, ACopyThatIsWholeOnlyAfterTheOldOwnerDiedServesAtOnce) {
  begin({{PartitionId(0), owners({2, 3})}});
  ASSERT_TRUE(run(status(1, NodeStatus::Down)).applied());
  ASSERT_TRUE(run(ReportPartitionReady{PartitionId(0), MemberId(2), {}}).applied());
  expectNodeTwoServes();
}

}  // namespace
}  // namespace clusterkit
