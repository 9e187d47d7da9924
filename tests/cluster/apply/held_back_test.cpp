// A flapping node returns without an order to copy, and gets that order when it is readmitted.
#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {
namespace {

class HeldBackNode : public StateFixture, public testing::WithParamInterface<HandoffMode> {
 protected:
  void SetUp() override {
    RebalancePolicy policy;
    policy.handoff = GetParam();
    ASSERT_TRUE(run(CreateCluster{clusterFacts(1, 2), specOf(1), 3, policy}).applied());
    ASSERT_TRUE(run(AddNode{specOf(2), {}}).applied());
    ASSERT_TRUE(run(status(2, NodeStatus::Active)).applied());
    const Outcome start = run(plan({{kPartition, owners({1, 2})}}, GetParam()));
    const Outcome begin = run(BeginMoves{start.index, {kPartition}});
    ASSERT_TRUE(begin.applied()) << begin.message;
    if (isSafe(state())) run(ReportPartitionReady{kPartition, MemberId(2), begin.index});
    ASSERT_TRUE(state().holdsLiveCopy(MemberId(2), kPartition));
  }
  static NodeSpec specOf(int number, std::uint64_t boot = 1) {
    NodeSpec spec = nodeSpec(number, boot);
    spec.version = versionWithLevel("0.4.0", 3);
    return spec;
  }
  void flap() {
    ASSERT_TRUE(run(status(2, NodeStatus::Down)).applied());
    ASSERT_TRUE(run(RejoinNode{specOf(2), {}, true}).applied());
  }
  std::size_t orders() const {
    return static_cast<std::size_t>(
        std::ranges::count(eventsOf<PartitionChange>(), "node-2", &PartitionChange::copyToNode));
  }

  static constexpr PartitionId kPartition{0};
};
INSTANTIATE_TEST_SUITE_P(Handoff, HeldBackNode, testing::Values(HandoffMode::Immediate, HandoffMode::Safe),
                         [](const auto& mode) { return std::string(toString(mode.param)); });

TEST_P(HeldBackNode, CopiesOnceWhenItIsReadmitted) {
  for (int i = 0; i < 3; ++i) {
    flap();
    EXPECT_EQ(orders(), 0U);
    EXPECT_EQ(node(2).status, NodeStatus::Active);
    EXPECT_TRUE(outOfSync(state(), kPartition).empty()) << "its store is not at fault";
  }
  ASSERT_TRUE(run(ReadmitNode{MemberId(2), node(2).incarnation}).applied());
  ASSERT_EQ(orders(), 1U);
  EXPECT_EQ(eventsOf<PartitionChange>()[0].copyFromNodes, std::vector<NodeId>{"node-1"});
  ASSERT_TRUE(run(ReadmitNode{MemberId(2), node(2).incarnation}).applied());
  EXPECT_EQ(orders(), 0U);
}

TEST_P(HeldBackNode, IsNotReadmittedAfterAnotherFailure) {
  flap();
  const ReadmitNode late{MemberId(2), node(2).incarnation};
  run(status(2, NodeStatus::Down));
  EXPECT_EQ(run(late).code, OutcomeCode::StaleNode);
  run(RejoinNode{specOf(2), {}, true});
  EXPECT_EQ(run(late).code, OutcomeCode::StaleNode);
  EXPECT_TRUE(node(2).heldBack);
}

TEST_P(HeldBackNode, CopiesWhenItRestartsUnderALeaderThatDoesNotHoldIt) {
  flap();
  ASSERT_TRUE(run(RejoinNode{specOf(2, 2), {}}).applied());
  EXPECT_EQ(orders(), 1U);
  EXPECT_FALSE(node(2).heldBack);
}

TEST_P(HeldBackNode, CopiesNothingWhenItsApplicationStarts) {
  flap();
  EXPECT_EQ(run(StartStore{MemberId(2), StoredData::Complete}).applied(), isSafe(state()));
  EXPECT_EQ(orders(), 0U);
}

TEST_P(HeldBackNode, ServesWhatOnlyItHas) {
  run(status(1, NodeStatus::Down));
  run(PromoteReplicas{state().mapEpoch(), {{kPartition, owners({2, 1})}}});
  flap();
  EXPECT_EQ(ownersOf(0).front(), MemberId(2));
  EXPECT_TRUE(state().holdsLiveCopy(MemberId(2), kPartition));
  run(ReadmitNode{MemberId(2), node(2).incarnation});
  EXPECT_EQ(orders(), 0U);
}

}  // namespace
}  // namespace clusterkit
