// Tests that with `handoff = immediate` at feature level 1, a store that follows events as with the Go
// library (clear at node_rejoin, copy at partition_change) keeps its data across a rolling restart.
#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {
namespace {

class ImmediateHandoffStory : public StateFixture {
 protected:
  void SetUp() override {
    ASSERT_TRUE(run(CreateCluster{clusterFacts(1, 3), upgraded(1), 1}).applied());
    ASSERT_TRUE(run(SetRebalancePolicy{}).applied());
    for (const int number : {2, 3}) addActive(number);
    assign({{PartitionId(0), owners({1, 2, 3})}});
  }
};

TEST_F(ImmediateHandoffStory, ANodeThatRestartsCopiesFromTheOthersAndServesAfterThem) {
  ASSERT_TRUE(run(RejoinNode{upgraded(1, 2), {}}).applied());
  EXPECT_EQ(ownersOf(0), owners({2, 3, 1}));
  const auto emitted = eventsOf<PartitionChange>();
  ASSERT_EQ(emitted.size(), 1u);
  EXPECT_EQ(emitted[0].reason, ChangeReason::Rejoin);
  EXPECT_EQ(emitted[0].copyToNode, "node-1");
  EXPECT_EQ(emitted[0].copyFromNodes, (std::vector<std::string>{"node-2", "node-3"}));
  EXPECT_EQ(emitted[0].newPrimary, "node-2");
  EXPECT_EQ(eventTypes().front(), "node_rejoin") << "first it clears what is old";
}

TEST_F(ImmediateHandoffStory, EmitsNoCopyOrderForTheOnlyLiveOwner) {
  run(status(2, NodeStatus::Down));
  run(status(3, NodeStatus::Down));
  ASSERT_TRUE(run(RejoinNode{upgraded(1, 2), {}}).applied());
  EXPECT_TRUE(eventsOf<PartitionChange>().empty());
  EXPECT_EQ(ownersOf(0).front(), MemberId(1));
}

TEST_F(ImmediateHandoffStory, EmitsAnEventForANodeThatLosesAPartition) {
  addActive(4);
  assign({{PartitionId(0), owners({1, 2, 4})}});
  const auto released = eventsOf<PartitionReleased>();
  ASSERT_EQ(released.size(), 1u);
  EXPECT_EQ(released[0].node, "node-3");
}

TEST_F(ImmediateHandoffStory, ADrainedNodeLeavesWithTheNamesOfWhatItHad) {
  addActive(4);
  ASSERT_TRUE(run(DrainNode{MemberId(1), true}).applied());
  assign({{PartitionId(0), owners({2, 3, 4})}});
  ASSERT_TRUE(run(DrainNode{MemberId(1)}).applied()) << "told again when it is empty";
  ASSERT_TRUE(run(status(1, NodeStatus::Left)).applied());
  const auto left = eventsOf<NodeLeave>();
  ASSERT_EQ(left.size(), 1u);
  EXPECT_EQ(left[0].partitionsOwned, std::vector<PartitionId>{PartitionId(0)});
}

}  // namespace
}  // namespace clusterkit
