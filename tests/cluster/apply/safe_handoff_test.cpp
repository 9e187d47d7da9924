// A cluster with `handoff = safe`: who has which data is part of the state, and every change is told.
#include "cluster/apply/state_fixture.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {
namespace {

using Types = std::vector<std::string>;

class SafeHandoffStory : public StateFixture {
 protected:
  void SetUp() override {
    ClusterFacts facts = clusterFacts(1, 2);
    ASSERT_TRUE(run(CreateCluster{facts, upgraded(1), 1}).applied());
    RebalancePolicy policy;
    policy.handoff = HandoffMode::Safe;
    ASSERT_TRUE(run(SetRebalancePolicy{policy}).applied());
    for (const int number : {2, 3}) addActive(number);
    begin(owners({1, 2}));
    ASSERT_TRUE(run(report(2)).applied());
    ASSERT_TRUE(state().copies.empty()) << "both have everything";
  }

  void begin(const Owners& target) {
    const Outcome start = run(plan({{PartitionId(0), target}}, HandoffMode::Safe));
    ASSERT_TRUE(start.applied()) << start.message;
    ASSERT_TRUE(run(BeginMoves{start.index, {PartitionId(0)}}).applied());
  }
  // By the order that the member has.
  ReportPartitionReady report(std::uint64_t member) const {
    ReportPartitionReady command{PartitionId(0), MemberId(member), {}};
    if (const CopiesRecord* copies = state().copies.find(BigEndianKey(PartitionId(0))))
      for (const FillingOwner& copier : copies->filling)
        if (copier.member == MemberId(member)) command.handoff = copier.order;
    return command;
  }
  Epoch epoch() const { return state().partitions->epochOf(PartitionId(0)); }
};

TEST_F(SafeHandoffStory, AnOldOwnerIsReleasedOnceTheNewOneHasEverything) {
  begin(owners({3, 2}));
  EXPECT_EQ(ownersOf(0), owners({1, 2, 3})) << "writes go to all of them";
  const auto emitted = eventsOf<PartitionChange>();
  ASSERT_EQ(emitted.size(), 1u);
  EXPECT_EQ(emitted[0].copyToNode, "node-3");
  EXPECT_EQ(emitted[0].copyFromNodes, (Types{"node-1", "node-2"}));
  EXPECT_EQ(emitted[0].addresses.back().ip, "10.0.0.3:8080");
  EXPECT_EQ(conditionOf(state(), PartitionId(0)), PartitionCondition::Moving);

  EXPECT_EQ(run({ReportPartitionReady{PartitionId(0), MemberId(3), LogIndex(1)}}).code,
            OutcomeCode::NotWaiting)
      << "a report of another order";
  ASSERT_TRUE(run(report(3)).applied());
  EXPECT_EQ(eventTypes(),
            (Types{"partition_ready", "partition_change", "partition_released", "rebalance_complete"}));
  EXPECT_EQ(ownersOf(0), owners({3, 2}));
  EXPECT_EQ(eventsOf<PartitionReleased>()[0].node, "node-1");
}

TEST_F(SafeHandoffStory, ANodeThatWasDownCopiesBeforeItCountsAgain) {
  Epoch before = epoch();
  run(status(1, NodeStatus::Down));
  EXPECT_EQ(ownersOf(0), owners({2, 1}));
  EXPECT_GT(epoch(), before);
  EXPECT_EQ(state().health.partitionsUnderReplicated, 1u);
  before = epoch();
  run(RejoinNode{upgraded(1, 2), {}});
  EXPECT_GT(epoch(), before);
  EXPECT_EQ(eventsOf<PartitionChange>()[0].reason, ChangeReason::Rejoin);
  EXPECT_EQ(state().health.partitionsUnderReplicated, 1u) << "it has not copied yet";
  ASSERT_TRUE(run(report(1)).applied());
  EXPECT_EQ(state().health.partitionsUnderReplicated, 0u);
}

TEST_F(SafeHandoffStory, NobodyServesUntilTheLastWholeOwnerIsBack) {
  run(status(1, NodeStatus::Down));
  run(RejoinNode{upgraded(1, 2), {}});
  run(status(2, NodeStatus::Down));
  EXPECT_EQ(conditionOf(state(), PartitionId(0)), PartitionCondition::Offline);
  EXPECT_EQ(state().health.status, HealthStatus::Critical);
  EXPECT_EQ(run(RemoveNode{MemberId(2)}).code, OutcomeCode::LastCopy);
  run(RejoinNode{upgraded(2, 2), {}});
  EXPECT_EQ(conditionOf(state(), PartitionId(0)), PartitionCondition::UnderReplicated);
}

TEST_F(SafeHandoffStory, AnOperatorOrTheSettingsCanGoOnWithoutIt) {
  run(status(1, NodeStatus::Down));
  run(RejoinNode{upgraded(1, 2), {}});
  run(status(2, NodeStatus::Down));
  ASSERT_TRUE(run(GiveUpWaiting{PartitionId(0)}).applied());
  EXPECT_EQ(ownersOf(0).front(), MemberId(1));
  EXPECT_FALSE(state().unproven.empty()) << "health says that writes may be lost";
  EXPECT_EQ(run(GiveUpWaiting{PartitionId(0)}).code, OutcomeCode::NotWaiting);
}

TEST_F(SafeHandoffStory, SettingsThatDoNotWaitCountForWhatWaitsAlready) {
  run(status(1, NodeStatus::Down));
  run(RejoinNode{upgraded(1, 2), {}});
  run(status(2, NodeStatus::Down));
  ASSERT_NE(ownersOf(0).front(), MemberId(1));
  RebalancePolicy policy;
  policy.handoff = HandoffMode::Safe;
  policy.noWholeOwner = NoWholeOwner::Promote;
  ASSERT_TRUE(run(SetRebalancePolicy{policy}).applied());
  EXPECT_EQ(ownersOf(0).front(), MemberId(1));
  EXPECT_NE(conditionOf(state(), PartitionId(0)), PartitionCondition::Offline);
}

TEST_F(SafeHandoffStory, AnApplicationThatStartsWithoutItsDataCopies) {
  ASSERT_TRUE(run(StartStore{MemberId(1), StoredData::Incomplete}).applied());
  EXPECT_EQ(ownersOf(0), owners({2, 1}));
  EXPECT_EQ(eventsOf<PartitionChange>()[0].copyToNode, "node-1");
  ASSERT_TRUE(run(report(1)).applied());
  const Epoch before = epoch();
  ASSERT_TRUE(run(StartStore{MemberId(1), StoredData::Complete}).applied());
  EXPECT_TRUE(state().copies.empty());
  EXPECT_GT(epoch(), before) << "its numbers begin anew";
}

TEST_F(SafeHandoffStory, AMoveWhoseNewOwnerGoesDownIsPlannedAnew) {
  begin(owners({3, 2}));
  run(status(3, NodeStatus::Down));
  EXPECT_FALSE(state().rebalance);
  EXPECT_EQ(ownersOf(0), owners({1, 2, 3})) << "nobody is released by a plan that has failed";
}

TEST_F(SafeHandoffStory, ASnapshotNamesOnlyOwnersAsWhole) {
  for (const CopiesRecord& wrong :
       {CopiesRecord{PartitionId(9), owners({1}), {}, {}}, CopiesRecord{PartitionId(0), {}, {}, {}},
        CopiesRecord{PartitionId(0), owners({3}), {}, {}}}) {
    ClusterState state = this->state();
    put(state.copies, state.facts->seed, wrong);
    EXPECT_TRUE(std::holds_alternative<SnapshotError>(readSnapshot(writeSnapshot(state))));
  }
}

TEST_F(SafeHandoffStory, BeginsWithWhatThePrimaryHas) {
  ASSERT_TRUE(run(SetRebalancePolicy{RebalancePolicy()}).applied());
  RebalancePolicy policy;
  policy.handoff = HandoffMode::Safe;
  ASSERT_TRUE(run(SetRebalancePolicy{policy}).applied());
  EXPECT_EQ(eventsOf<PartitionChange>()[0].copyToNode, "node-2");
  EXPECT_EQ(eventsOf<PartitionChange>()[0].reason, ChangeReason::HandoffMode);
}

}  // namespace
}  // namespace clusterkit
