// The cluster has forgotten who has the data of a partition, and the stores tell it.
#include "cluster/apply/application_fixture.hpp"

namespace clusterkit {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

// Nodes 1 and 2 have the partition when the backup is made.
class GatheringStory : public ApplicationFixture {
 protected:
  void SetUp() override {
    found(0x11);
    for (const int number : {1, 2, 3, 4}) start(number);
    move(1, 2);
    write();
    backup_ = state();
  }

  // The partition goes to other nodes, which take a write. The first ones drop it.
  void moveOn() {
    move(3, 4);
    write();
    for (const int number : {1, 2}) {
      marks_[number] = marks_[3];
      marks_[number].holding = Holding::Dropped;
    }
  }
  void restoreAll() {
    restore(backup_, 1);
    for (const int number : {2, 3, 4}) join(number);
  }

  ClusterState backup_;
};

TEST_F(GatheringStory, AnEmptyApplicationServesOnlyWhatWasNeverWritten) {
  EXPECT_THAT(whole(), ElementsAre("node-1", "node-2")) << "all began empty";
  startWiped(1);
  startWiped(2);
  EXPECT_THAT(whole(), IsEmpty());
  EXPECT_THAT(awaited(), ElementsAre("node-2")) << "its data may return";
  EXPECT_EQ(state().health.status, HealthStatus::Critical);
  must(GiveUpWaiting{{}, true});
  finishCopies();
  EXPECT_THAT(whole(), ElementsAre("node-1", "node-2"));
}

TEST_F(GatheringStory, TheLastCopyOutlivesTheDirectoryOfItsNode) {
  setStatus(2, NodeStatus::Down);
  write();
  loseDirectory(1);
  EXPECT_THAT(awaited(), ElementsAre("node-1"));
  start(1);
  EXPECT_THAT(whole(), ElementsAre("node-1"));
  EXPECT_TRUE(state().unproven.empty());
}

TEST_F(GatheringStory, AnotherApplicationBesideANewDirectoryIsNotTheOldOne) {
  setStatus(2, NodeStatus::Down);
  loseDirectory(1);
  marks_.erase(1);
  must(startOf(1, StoredData::Complete));
  EXPECT_THAT(whole(), IsEmpty()) << "its word is not enough";
}

TEST_F(GatheringStory, AfterARestoreThePartitionIsWhereTheApplicationsHaveIt) {
  moveOn();
  restoreAll();
  EXPECT_TRUE(isOffline());
  for (const int number : {1, 2, 3}) start(number);
  EXPECT_THAT(awaited(), ElementsAre("node-4")) << "it may know of later owners";
  start(4);
  EXPECT_THAT(whole(), ElementsAre("node-3", "node-4"));
  EXPECT_GT(epoch(), marks_[3].epoch);
  EXPECT_TRUE(state().unproven.empty());
}

TEST_F(GatheringStory, ApplicationsThatNoMarkNamesAreNotWaitedFor) {
  restoreAll();
  start(1);
  start(2);
  EXPECT_THAT(whole(), ElementsAre("node-1", "node-2"));
  EXPECT_EQ(storeOf(3), StoreState::Awaited);
}

TEST_F(GatheringStory, AfterAWipedApplicationAllOthersAreHeard) {
  restoreAll();
  start(1);
  startWiped(2);
  EXPECT_THAT(awaited(), UnorderedElementsAre("node-3", "node-4"));
  start(3);
  start(4);
  EXPECT_THAT(whole(), ElementsAre("node-1"));
}

TEST_F(GatheringStory, WhatComesAfterTheOperatorHasGivenUpIsMerged) {
  moveOn();
  restoreAll();
  start(1);
  must(GiveUpWaiting{kPartition});
  EXPECT_THAT(whole(), ElementsAre("node-1"));
  start(3);
  EXPECT_TRUE(isOffline());
  EXPECT_THAT(idsOf(mergeSources(state(), kPartition)), ElementsAre("node-1", "node-3"));
  finishCopies();
  EXPECT_FALSE(isOffline());
}

TEST_F(GatheringStory, ApplicationsWithoutMarksKeepTheirDataAndWaitForTheOperator) {
  restoreAll();
  for (const int number : {1, 2, 3, 4}) must(StartStore{member(number), StoredData::Complete});
  EXPECT_THAT(copies().owners(), testing::SizeIs(4)) << "a store drops what its node does not own";
  EXPECT_TRUE(isOffline());
  must(GiveUpWaiting{kPartition});
  EXPECT_FALSE(isOffline());
}

TEST_F(GatheringStory, ANodeThatWasRemovedWithTheLastCopyBringsItBack) {
  setStatus(2, NodeStatus::Down);
  write();
  setStatus(1, NodeStatus::Down);
  NodeSpec restarted = state().findNode(member(2))->spec;
  ++restarted.boot;
  must(RejoinNode{restarted, {}});
  must(RemoveNode{member(1), LeaveReason::RemovedByAdmin, RemoveNode::Consent::LoseLastCopies});
  EXPECT_EQ(storeOf(1), StoreState::Removed);
  join(1);
  start(1);
  EXPECT_THAT(idsOf(mergeSources(state(), kPartition)), ElementsAre("node-1", "node-2"));
}

TEST_F(GatheringStory, ANewClusterAdoptsTheDataAboveItsEpochs) {
  moveOn();
  found(0x22);
  EXPECT_EQ(run(AdoptStores{}).code, OutcomeCode::NotWaiting);
  start(3);
  EXPECT_EQ(storeOf(3), StoreState::Foreign);
  EXPECT_THAT(run(startOf(1)).message, HasSubstr("node-3 has the data of another cluster"))
      << "it would say that the keys do not exist";
  must(AdoptStores{});
  for (const int number : {1, 2, 3, 4}) start(number);
  EXPECT_THAT(whole(), ElementsAre("node-3", "node-4"));
  EXPECT_GT(epoch(), marks_[3].epoch);
}

TEST_F(GatheringStory, DataInAnotherNumberOfPartitionsIsNotAdopted) {
  found(0x22);
  StartStore start = startOf(1);
  start.marks->partitionCount = 8;
  must(start);
  EXPECT_THAT(run(AdoptStores{}).message, HasSubstr("found a cluster with cluster.partition_count = 8"));
}

TEST_F(GatheringStory, AStartThatComesLateDoesNotCount) {
  StartStore late = startOf(1);
  late.after = state().findNode(member(1))->storeStart.value;
  startWiped(1);
  EXPECT_EQ(run(late).code, OutcomeCode::StaleNode);
}

TEST_F(GatheringStory, ApplicationsThatRanBeforeTheUpgradeCountAsWritten) {
  found(0x11, 1);
  must(StartStore{member(1), StoredData::Incomplete});
  EXPECT_EQ(run(startOf(1)).code, OutcomeCode::UpgradeNeeded);
  must(RaiseLevel{2});
  EXPECT_EQ(storeOf(1), StoreState::Running);
  startWiped(1);
  EXPECT_TRUE(isOffline());
}

using FailedApplication = GatheringStory;

TEST_F(FailedApplication, IsNoOwnerUntilItStartsAgain) {
  const std::uint64_t applicationRun = state().findStore(member(1))->run;
  EXPECT_EQ(run(ReportStoreFailure{member(1), applicationRun + 1}).code, OutcomeCode::StaleNode)
      << "of an earlier process";
  must(ReportStoreFailure{member(1), applicationRun, StoreState::Failing, "the disk is full"});
  EXPECT_THAT(whole(), ElementsAre("node-2"));
  EXPECT_EQ(state().partitions->primaryOf(kPartition), member(2));
  EXPECT_EQ(state().health.status, HealthStatus::Degraded);
  EXPECT_EQ(problemOf(state(), *state().findStore(member(1))),
            "the store of node node-1 cannot write: the disk is full");
  start(1);
  finishCopies();
  EXPECT_EQ(state().health.status, HealthStatus::Healthy);
}

TEST_F(FailedApplication, StaysWholeIfItIsTheLastOne) {
  must(ReportOwnerSync{member(1), member(2), false});
  EXPECT_THAT(idsOf(outOfSync(state(), kPartition)), ElementsAre("node-2"));
  must(ReportOwnerSync{member(2), member(1), false});
  must(ReportStoreFailure{member(1), state().findStore(member(1))->run});
  EXPECT_THAT(whole(), ElementsAre("node-1"));
  EXPECT_THAT(awaited(), ElementsAre("node-1"));
}

TEST_F(FailedApplication, CopiesWhenItsPrimaryReachesItAgain) {
  must(ReportOwnerSync{member(1), member(2), false});
  EXPECT_THAT(copies().filling(), IsEmpty()) << "writes do not wait for it";
  must(ReportOwnerSync{member(1), member(2), true});
  EXPECT_EQ(eventsOf<PartitionChange>().at(0).reason, ChangeReason::StoreReturn);
  EXPECT_THAT(whole(), ElementsAre("node-1"));
  finishCopies();
  EXPECT_THAT(whole(), ElementsAre("node-1", "node-2"));
}

}  // namespace
}  // namespace clusterkit
