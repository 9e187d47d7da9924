// Programs and nodes fail, return and are removed while the cluster tracks copies.
#include "base/cluster_generation.hpp"
#include "cluster/apply/restored_state.hpp"
#include "moves/tracked_fixture.hpp"

namespace clusterkit {
namespace {

class TrackedFailure : public TrackedFixture {
 protected:
  ClusterId nextLife() const { return nextGeneration(state().facts->id, 1).value_or(ClusterId()); }
  void recoverWith(int survivor) {
    must(RecoverCluster{state().facts->id, nextLife(), member(survivor), 0, {}});
  }
  // Node 2 may have confirmed writes alone, and is down. Its copy has moved to node 3.
  void replaceTheLastOwnerOfAnOutage() {
    bootstrapTracked(3, owners({1, 2}));
    killProgram(1);
    nodeFails(2);
    startProgram(1);
    beginMove(owners({1, 3}));
    finishCopies();
    ASSERT_EQ(summary(), "listed 1 3, in sync 1 3, unlisted 2");
  }
  void replaceDataDirectory(int number, int newMember) {
    NodeSpec spec = newestSpec(number);
    spec.member = member(newMember);
    must(AddNode{spec, {}});
    must(status(newMember, NodeStatus::Active));
  }
};

TEST_F(TrackedFailure, FailsOverAndUnlistsTheOwnerWhenItsProgramIsDown) {
  bootstrapTracked(2, owners({1, 2}));
  killProgram(1);
  EXPECT_EQ(summary(), "listed 2, in sync 2, unlisted 1");
  EXPECT_EQ(eventsOf<PartitionChange>().at(0).reason, ChangeReason::Failover);
  startProgram(1);
  EXPECT_EQ(orders(), Lines{"node-1 from node-2"});
  catchUp(1);
  EXPECT_EQ(summary(), "listed 2 1");
  EXPECT_EQ(released_, Lines{});
}

TEST_F(TrackedFailure, UnlistsAnOwnerWhoseProgramRestartsUnnoticed) {
  bootstrapTracked(2, owners({1, 2}));
  startProgram(1);
  EXPECT_EQ(summary(), "listed 2, in sync 2, unlisted 1");
}

TEST_F(TrackedFailure, KeepsADownNodeListedAndLetsItMergeOnceWhenItReturns) {
  bootstrapTracked(2, owners({1, 2}));
  nodeFails(1);
  EXPECT_EQ(summary(), "listed 2 1, in sync 2");
  nodeReturns(1);
  EXPECT_FALSE(orderOf(1));
  settle();
  copies(1);
  EXPECT_EQ(summary(), "listed 2 1");
}

TEST_F(TrackedFailure, ChangesNothingWhenADaemonRestartsBesideItsProgram) {
  bootstrapTracked(2, owners({1, 2}));
  must(RejoinNode{newestSpec(1, 2), {}});
  EXPECT_EQ(summary(), "listed 1 2");
  EXPECT_EQ(orders(), Lines{});
}

TEST_F(TrackedFailure, UnlistsANewOwnerThatGoesDownBeforeItIsInSync) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  copies(2);
  nodeFails(2);
  EXPECT_EQ(summary(), "listed 1, in sync 1, unlisted 2");
  nodeReturns(2);
  finishCopies();
  EXPECT_EQ(summary(), "listed 2");
}

TEST_F(TrackedFailure, OrdersACopyAgainWhenItsSourceRestarts) {
  bootstrapTracked(3, owners({1, 2}));
  beginMove(owners({1, 3}));
  const LogIndex before = orderOf(3);
  startProgram(2);
  EXPECT_GT(orderOf(3), before);
  EXPECT_EQ(orders(), Lines{"node-3 from node-1"});
}

TEST_F(TrackedFailure, WaitsForTheOnlyInSyncOwnerInsteadOfPromotingOneThatCatchesUp) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  copies(2);
  nodeFails(1);
  settle();
  EXPECT_EQ(summary(), "listed 1 2, in sync 1");
  EXPECT_EQ(conditionOf(state(), kFirst), PartitionCondition::Offline);
  nodeReturns(1);
  finishCopies();
  EXPECT_EQ(summary(), "listed 2");
}

TEST_F(TrackedFailure, ServesWithoutACommandWhenAllProgramsHaveRestarted) {
  bootstrapTracked(3, owners({1, 2, 3}));
  for (int number = 1; number <= 3; ++number) startProgram(number);
  EXPECT_EQ(conditionOf(state(), kFirst), PartitionCondition::UnderReplicated);
  finishCopies();
  EXPECT_EQ(record(), nullptr) << summary();
  EXPECT_EQ(ownersOf(0).size(), 3u);
}

TEST_F(TrackedFailure, ContinuesWithAnyOwnerOfAnOutageAndMergesTheOthersAsTheyReturn) {
  bootstrapTracked(2, owners({1, 2}));
  killProgram(1);
  killProgram(2);
  startProgram(1);
  EXPECT_EQ(summary(), "listed 1, in sync 1, unlisted 2");
  startProgram(2);
  EXPECT_THAT(orders(), testing::Contains("node-1 from node-2"));
  finishCopies();
  EXPECT_EQ(summary(), "listed 1 2");
}

TEST_F(TrackedFailure, ListsARestartedPrimaryFirstWhenTheOtherInSyncOwnerIsDown) {
  bootstrap(4, owners({1, 2, 3, 4}));
  for (const int number : {1, 2}) {
    startProgram(number);
    killProgram(number);
  }
  startProgram(3);
  ASSERT_EQ(summary(), "listed 1 2 4, in sync 1 2 4, unlisted 3");
  startProgram(1);
  EXPECT_EQ(summary(), "listed 1 4, in sync 1 4, unlisted 2 3");
}

TEST_F(TrackedFailure, MergesAMissingOwnerAfterItsCopyWasReplacedAndOnlyThenReleasesIt) {
  replaceTheLastOwnerOfAnOutage();
  EXPECT_TRUE(isInvolved(state(), member(2)));
  nodeReturns(2);
  EXPECT_EQ(orders(), Lines{"node-1 from node-2"});
  EXPECT_EQ(released_, Lines{});
  EXPECT_EQ(unlistedOwners(state(), kFirst), owners({2})) << "or its program would drop the data";
  finishCopies();
  EXPECT_EQ(summary(), "listed 1 3");
  EXPECT_EQ(released_, Lines{"node-2"});
}

TEST_F(TrackedFailure, LetsTheReplicasMergeAgainAfterThePrimaryHasMergedAMissingOwner) {
  replaceTheLastOwnerOfAnOutage();
  nodeReturns(2);
  copies(1);
  settle();
  EXPECT_EQ(orders(), Lines{"node-3 from node-1"});
}

TEST_F(TrackedFailure, RemembersAMissingOwnerThroughAFurtherOutage) {
  replaceTheLastOwnerOfAnOutage();
  startProgram(3);
  startProgram(1);
  finishCopies();
  nodeReturns(2);
  EXPECT_EQ(orders(), Lines{"node-1 from node-2"});
}

TEST_F(TrackedFailure, ForgetsAMissingOwnerWhenItIsRemoved) {
  replaceTheLastOwnerOfAnOutage();
  removeNode(2);
  EXPECT_EQ(summary(), "listed 1 3");
}

TEST_F(TrackedFailure, ForgetsAMissingOwnerWithoutReleasingItWhenItsProgramIsRetired) {
  replaceTheLastOwnerOfAnOutage();
  must(RetireHook{hookNameOfProgram("store")});
  nodeReturns(2);
  EXPECT_EQ(summary(), "listed 1 3");
  EXPECT_EQ(released_, Lines{});
}

TEST_F(TrackedFailure, WaitsForTheLastOwnerOnceItIsKnownToHaveWorkedAlone) {
  bootstrapTracked(2, owners({1, 2}));
  killProgram(1);
  provesThatItWorks(2);
  killProgram(2);
  startProgram(1);
  EXPECT_EQ(summary(), "listed 2, in sync 2, unlisted 1");
  EXPECT_EQ(conditionOf(state(), kFirst), PartitionCondition::Offline);
}

TEST_F(TrackedFailure, ContinuesWithAnotherOwnerAfterPromoteAndStillMergesTheMissingOne) {
  bootstrapTracked(2, owners({1, 2}));
  killProgram(1);
  provesThatItWorks(2);
  killProgram(2);
  startProgram(1);
  must(GiveUpWaiting{kFirst});
  EXPECT_EQ(summary(), "listed 1, in sync 1, unlisted 2");
  startProgram(2);
  EXPECT_THAT(orders(), testing::Contains("node-1 from node-2"));
}

TEST_F(TrackedFailure, RefusesPromoteWhenThePartitionIsServedOrNoOwnerWorks) {
  bootstrapTracked(3, owners({1, 2}));
  EXPECT_EQ(run(GiveUpWaiting{kFirst}).code, OutcomeCode::NotWaiting);
  killProgram(1);
  killProgram(2);
  EXPECT_EQ(run(GiveUpWaiting{kFirst, true}).code, OutcomeCode::NotWaiting);
}

TEST_F(TrackedFailure, PromotesOnlyAnInSyncOwnerAtTheLeadersRequest) {
  bootstrapTracked(3, owners({1, 2}));
  beginMove(owners({3, 2}));
  copies(3);
  must(PromoteReplicas{state().mapEpoch(), {{kFirst, owners({3, 2, 1})}}});
  EXPECT_EQ(summary(), "listed 2 1 3, in sync 1 2");
}

TEST_F(TrackedFailure, EndsAMoveAndReleasesNobodyWhenItsTargetIsRemoved) {
  bootstrapTracked(3, owners({1, 2}));
  beginMove(owners({3, 2}));
  copies(3);
  removeNode(3);
  finishCopies();
  EXPECT_EQ(summary(), "listed 1 2");
  EXPECT_EQ(released_, Lines{});
  EXPECT_FALSE(state().rebalance);
}

TEST_F(TrackedFailure, ContinuesAMoveFromTheOtherOwnerWhenItsSourceIsRemoved) {
  bootstrapTracked(3, owners({1, 2}));
  beginMove(owners({3, 2}));
  removeNode(1);
  EXPECT_THAT(orders(), testing::Contains("node-3 from node-2"));
  finishCopies();
  EXPECT_EQ(summary(), "listed 3 2");
}

TEST_F(TrackedFailure, ContinuesWithTheFirstCopyWhenTheOnlyInSyncOwnerIsRemovedWithConsent) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  copies(2);
  EXPECT_EQ(run(RemoveNode{member(1)}).code, OutcomeCode::LastCopy);
  removeNode(1);
  finishCopies();
  EXPECT_EQ(summary(), "listed 2");
}

TEST_F(TrackedFailure, AssignsAPartitionAtOnceWhenAllItsOwnersWereRemoved) {
  bootstrapTracked(2, owners({1}));
  removeNode(1);
  EXPECT_EQ(summary(), "listed");
  beginMove(owners({2}));
  EXPECT_EQ(summary(), "listed 2");
}

TEST_F(TrackedFailure, ContinuesAMoveWhenItsTargetReturnsWithANewDataDirectory) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  copies(2);
  nodeFails(2);
  replaceDataDirectory(2, 12);
  EXPECT_EQ(summary(), "listed 1, in sync 1, unlisted 12");
  finishCopies();
  EXPECT_EQ(summary(), "listed 12");
}

TEST_F(TrackedFailure, KeepsTheOnlyCopyWhenItsNodeReturnsWithANewDataDirectoryDuringAMove) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  nodeFails(1);
  replaceDataDirectory(1, 11);
  EXPECT_EQ(summary(), "listed 11, in sync 11, unlisted 2");
  EXPECT_EQ(orders(), Lines{"node-2 from node-1"});
}

TEST_F(TrackedFailure, ContinuesWithTheSurvivorOfARecoveryAlthoughItWasCatchingUp) {
  bootstrapTracked(3, owners({1, 2, 3}));
  startProgram(3);
  recoverWith(3);
  finishCopies();
  EXPECT_EQ(summary(), "listed 3");
}

TEST_F(TrackedFailure, NeverReleasesTheSurvivorOfARecoveryThatWasAMovesTarget) {
  bootstrapTracked(4, owners({3, 4}));
  beginMove(owners({1, 2}));
  copies(2);
  recoverWith(2);
  EXPECT_EQ(released_, Lines{});
}

TEST_F(TrackedFailure, NeverReleasesTheSurvivorOfARecoveryThatWasAboutToBeReleased) {
  bootstrapTracked(3, owners({2, 1, 3}));
  startProgram(1);
  settle();
  beginMove(owners({2, 1}));
  recoverWith(3);
  EXPECT_EQ(released_, Lines{});
  EXPECT_EQ(ownersOf(0), owners({3}));
}

TEST_F(TrackedFailure, ContinuesAMoveAfterARestoreThatKeepsAllNodes) {
  bootstrapTracked(3, owners({1, 2}));
  beginMove(owners({3, 2}));
  copies(3);
  builder_ =
      StateBuilder(restoredState(state(), {nextLife(), member(1), {}, {}, now_, {.keepsNodes = true}}));
  index_ = state().appliedIndex.value;
  term_ = state().appliedTerm;
  for (int number = 1; number <= 3; ++number) startProgram(number);
  finishCopies();
  EXPECT_EQ(summary(), "listed 3 2");
}

}  // namespace
}  // namespace clusterkit
