// Tests what feature level 2 adds for primaries: pins, the setting even_after, and a node that goes down
// during a rebalance.
#include <gmock/gmock.h>

#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {
namespace {

class PrimariesStory : public StateFixture {
 protected:
  static constexpr PartitionId kFirst{0}, kSecond{1};

  static NodeSpec specAt(FeatureLevel level, int number) {
    NodeSpec spec = nodeSpec(number);
    spec.version = versionWithLevel("0.3.0", level);
    return spec;
  }
  // Three nodes. Node 2 is the primary of the first two partitions, and node 1 their replica.
  void foundAt(FeatureLevel level) {
    ASSERT_TRUE(run(CreateCluster{clusterFacts(), specAt(level, 1), level, RebalancePolicy()}).applied());
    for (const int number : {2, 3}) {
      ASSERT_TRUE(run(AddNode{specAt(level, number), {}}).applied());
      ASSERT_TRUE(run(status(number, NodeStatus::Active)).applied());
    }
    assign({{kFirst, owners({2, 1, 3})}, {kSecond, owners({2, 1, 3})}});
  }
};

TEST_F(PrimariesStory, APinIsReportedAndKeptBySnapshotsAndMovesNothingByItself) {
  foundAt(2);
  ASSERT_TRUE(run(PinPrimary{kFirst, "node-3"}).applied());
  EXPECT_EQ(ownersOf(0), owners({2, 1, 3}));
  ASSERT_THAT(eventTypes(), testing::ElementsAre("admin_action"));
  const AdminAction emitted = eventsOf<AdminAction>().front();
  EXPECT_EQ(emitted.action, "pin_primary");
  EXPECT_EQ(emitted.subject, "partition-0");
  const auto copy = readSnapshot(writeSnapshot(state()));
  ASSERT_TRUE(std::holds_alternative<ClusterState>(copy));
  EXPECT_EQ(std::get<ClusterState>(copy).findPin(kFirst)->node, "node-3");

  ASSERT_TRUE(run(PinPrimary{kFirst}).applied());
  EXPECT_EQ(state().findPin(kFirst), nullptr);
  EXPECT_EQ(eventsOf<AdminAction>().size(), 1u);
  ASSERT_TRUE(run(PinPrimary{kFirst}).applied());
  EXPECT_THAT(eventTypes(), testing::IsEmpty()) << "it was so already";
}

TEST_F(PrimariesStory, APinIsReachedWhenItsNodeBecomesThePrimary) {
  foundAt(2);
  run(PinPrimary{kFirst, "node-3"});
  run(PinPrimary{kSecond, "node-2"});
  EXPECT_FALSE(state().findPin(kFirst)->reached);
  EXPECT_TRUE(state().findPin(kSecond)->reached);
  assign({{kFirst, owners({3, 2, 1})}});
  EXPECT_TRUE(state().findPin(kFirst)->reached);
}

TEST_F(PrimariesStory, OnlyANodeThatMayOwnPartitionsGetsAPin) {
  foundAt(2);
  EXPECT_EQ(run(PinPrimary{PartitionId(4), "node-1"}).message, "partition-4 does not exist");
  EXPECT_EQ(run(PinPrimary{kFirst, "node-9"}).message, "there is no node node-9");
  run(DrainNode{MemberId(2)});
  EXPECT_EQ(run(PinPrimary{kFirst, "node-2"}).message,
            "node node-2 is being drained, and cannot become a primary");
  run(status(3, NodeStatus::Down));
  EXPECT_EQ(run(PinPrimary{kFirst, "node-3"}).message, "node node-3 is down, and cannot become a primary");
  NodeSpec light = node(1).spec;
  light.weight = 0;
  run(UpdateNode{light});
  EXPECT_EQ(run(PinPrimary{kFirst, "node-1"}).code, OutcomeCode::NodeUnavailable);
  EXPECT_TRUE(state().pins.empty());
}

TEST_F(PrimariesStory, APinOutlivesALostDataDirectoryButNotARemoval) {
  foundAt(2);
  run(PinPrimary{kFirst, "node-3"});
  run(status(3, NodeStatus::Down));
  NodeSpec anew = specAt(2, 3);
  anew.member = MemberId(33);
  ASSERT_TRUE(run(AddNode{anew, {}}).applied());
  EXPECT_NE(state().findPin(kFirst), nullptr);
  ASSERT_TRUE(run(RemoveNode{anew.member}).applied());
  EXPECT_TRUE(state().pins.empty());
}

// An older node would refuse the option, and a newer one would not.
TEST_F(PrimariesStory, BelowLevel2NeitherAPinNorEvenAfterIsApplied) {
  foundAt(1);
  EXPECT_EQ(run(PinPrimary{kFirst, "node-3"}).code, OutcomeCode::UpgradeNeeded);
  for (const Duration wait : {Duration(0s), Duration(1min)})
    EXPECT_EQ(run(SetRebalancePolicy{{.evenAfter = wait}, {kEvenAfterOption}}).code,
              OutcomeCode::UpgradeNeeded);
}

TEST_F(PrimariesStory, ADownOnAnyMapKeepsThePromotionsThatFitAndMakesUpTheOthers) {
  foundAt(2);
  ASSERT_TRUE(run(SetRebalancePolicy{{.handoff = HandoffMode::Acknowledged}}).applied());
  SetNodeStatus down = status(2, NodeStatus::Down);
  down.promotions = {{kFirst, owners({3, 1, 2})}, {kSecond, owners({3, 1, 2})}};
  down.mapEpoch = state().mapEpoch();
  const LogIndex begun = run(plan({{kSecond, owners({2, 1})}}, HandoffMode::Acknowledged)).index;
  ASSERT_TRUE(run(BeginMoves{begun, {kSecond}}).applied());
  EXPECT_EQ(run(down).code, OutcomeCode::StaleMapEpoch);
  down.onAnyMap = true;
  ASSERT_TRUE(run(down).applied());
  EXPECT_EQ(ownersOf(0), owners({3, 1, 2}));
  EXPECT_EQ(ownersOf(1), owners({1, 2}));
}

TEST_F(PrimariesStory, ADownOnAnotherMapPromotesTheFirstReplicaWhereOrderMeansData) {
  foundAt(2);
  SetNodeStatus down = status(2, NodeStatus::Down);
  down.promotions = {{kFirst, owners({3, 1, 2})}};
  down.mapEpoch = state().mapEpoch();
  down.onAnyMap = true;
  assign({{PartitionId(2), owners({2, 3})}});
  ASSERT_TRUE(run(down).applied());
  EXPECT_EQ(ownersOf(0), owners({1, 3, 2}));
  EXPECT_EQ(ownersOf(2), owners({3, 2}));
}

}  // namespace
}  // namespace clusterkit
