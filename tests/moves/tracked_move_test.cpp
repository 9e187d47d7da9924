// The steps of a move while the cluster tracks copies, and what an operator can do to a running one.
#include "moves/tracked_fixture.hpp"

namespace clusterkit {
namespace {

class TrackedMove : public TrackedFixture {
 protected:
  void cancel() { must(ControlRebalance{{}, ControlRebalance::Action::Cancel}); }
};

TEST_F(TrackedMove, ListsANewReplicaOnlyAfterItsCopyAndReleasesOnlyAfterItsMerge) {
  bootstrapTracked(3, owners({1, 2}));
  beginMove(owners({1, 3}));
  EXPECT_EQ(summary(), "listed 1 2, in sync 1 2, unlisted 3");
  EXPECT_EQ(orders(), Lines{"node-3 from node-1 node-2"});
  copies(3);
  EXPECT_EQ(summary(), "listed 1 2 3, in sync 1 2");
  EXPECT_EQ(orders(), Lines{});
  settle();
  EXPECT_EQ(orders(), Lines{"node-3 from node-1 node-2"});
  EXPECT_EQ(released_, Lines{});
  copies(3);
  EXPECT_EQ(summary(), "listed 1 3");
  EXPECT_EQ(released_, Lines{"node-2"});
  EXPECT_EQ(eventsOf<RebalanceComplete>().size(), 1u);
}

TEST_F(TrackedMove, KeepsTheOldPrimaryUntilTheTakeoverHasSettledAndItsSuccessorHasMerged) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  catchUp(2);
  EXPECT_EQ(summary(), "listed 2 1, in sync 1 2");
  EXPECT_EQ(orders(), Lines{"node-2 from node-1"});
  copies(2);
  EXPECT_EQ(released_, Lines{});
  settle();
  EXPECT_EQ(summary(), "listed 2");
  EXPECT_EQ(released_, Lines{"node-1"});
}

TEST_F(TrackedMove, CountsTheMergeOfANewPrimaryThatOutlastsTheReleaseOfAReplica) {
  bootstrapTracked(3, owners({1, 2}));
  beginMove(owners({3, 1}));
  catchUp(3);
  EXPECT_EQ(orders(), Lines{"node-3 from node-1"});
  settle();
  EXPECT_EQ(released_, Lines{"node-2"});
  EXPECT_EQ(orders(), Lines{});
  copies(3);
  EXPECT_EQ(summary(), "listed 3 1");
}

TEST_F(TrackedMove, DelaysTheTakeoverByAStoppingNodeUntilItsQuickRestartIsOver) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  must(AnnounceStop{member(2), 1});
  catchUp(2);
  EXPECT_EQ(summary(), "listed 1 2, in sync 1 2");
  must(RejoinNode{newestSpec(2, 2), {}});
  EXPECT_EQ(summary(), "listed 2 1, in sync 1 2");
}

TEST_F(TrackedMove, IgnoresASettlementFromBeforeTheListing) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  const LogIndex before = state().appliedIndex;
  copies(2);
  must(SettleCopies{before, {kFirst}});
  EXPECT_FALSE(orderOf(2));
}

TEST_F(TrackedMove, OrdersAFailedCopyAgainAndIgnoresAReportOfTheOldOrder) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  ReportCopies late = reportOf(2);
  late.copied = {{kFirst, orderOf(2)}};
  failsToCopy(2, "disk full");
  EXPECT_EQ(orders(), Lines{"node-2 from node-1"});
  EXPECT_EQ(record()->error, "disk full");
  must(late);
  EXPECT_EQ(summary(), "listed 1, in sync 1, unlisted 2");
  copies(2);
  EXPECT_EQ(record()->error, "");
}

TEST_F(TrackedMove, RefusesToEndACopyByATimeout) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  EXPECT_EQ(run(FinishHandoffs{state().rebalance->plan, {kFirst}}).code, OutcomeCode::NotWaiting);
  EXPECT_EQ(run(ReportPartitionReady{kFirst, member(2), {}}).code, OutcomeCode::NotWaiting);
  EXPECT_EQ(summary(), "listed 1, in sync 1, unlisted 2");
}

TEST_F(TrackedMove, RefusesAReportFromAnEarlierRunOfTheNode) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  ReportCopies report = reportOf(2);
  report.copied = {{kFirst, orderOf(2)}};
  must(RejoinNode{newestSpec(2, 2), {}});
  EXPECT_EQ(run(report).code, OutcomeCode::StaleNode);
}

TEST_F(TrackedMove, ListsMoreThan16OwnersWhile16CopiesMove) {
  Owners before, after;
  for (int number = 1; number <= 16; ++number) {
    before.push_back(member(number));
    after.push_back(member(number + 2));
  }
  bootstrapTracked(18, before);
  beginMove(after);
  copies(17);
  copies(18);
  EXPECT_EQ(ownersOf(0).size(), 18u);
  finishCopies();
  EXPECT_EQ(summary(), "listed" + numbers(after));
  EXPECT_EQ(released_, (Lines{"node-1", "node-2"}));
}

TEST_F(TrackedMove, ReleasesOnlyTheTargetWhenCanceledDuringACopy) {
  bootstrapTracked(3, owners({1, 2}));
  beginMove(owners({3, 2}));
  copies(3);
  cancel();
  finishCopies();
  EXPECT_EQ(summary(), "listed 1 2");
  EXPECT_EQ(released_, Lines{"node-3"});
  EXPECT_FALSE(state().rebalance);
}

TEST_F(TrackedMove, HandsThePrimaryBackBeforeItReleasesTheTargetWhenCanceledAfterTheTakeover) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  catchUp(2);
  cancel();
  EXPECT_EQ(summary(), "listed 1 2, in sync 1 2");
  EXPECT_EQ(released_, Lines{});
  finishCopies();
  EXPECT_EQ(summary(), "listed 1");
  EXPECT_EQ(released_, Lines{"node-2"});
}

TEST_F(TrackedMove, CancelsOnlyTheMovesThatReleaseAnUndrainedNode) {
  bootstrapTracked(3, owners({1, 2}), 2);
  must(DrainNode{member(2)});
  beginMove(owners({1, 3}));
  beginMove(owners({3, 2}), PartitionId(1));
  must(UndrainNode{member(2)});
  EXPECT_EQ(summary(), "listed 1 2");
  EXPECT_EQ(summary(PartitionId(1)), "listed 1 2, in sync 1 2, unlisted 3");
}

TEST_F(TrackedMove, AddsAFurtherPlanToTheRunningRebalance) {
  bootstrapTracked(3, owners({1}), 2);
  beginMove(owners({2}));
  const LogIndex first = state().rebalance->plan;
  must(plan({{PartitionId(1), owners({3})}}));
  EXPECT_EQ(eventTypes(), Lines{});
  must(BeginMoves{first, {PartitionId(1)}});
  finishCopies(PartitionId(1));
  ASSERT_TRUE(state().rebalance);
  EXPECT_EQ(state().rebalance->nodesAffected, (Lines{"node-1", "node-2", "node-3"}));
  finishCopies();
  EXPECT_FALSE(state().rebalance);
  EXPECT_EQ(state().lastRebalance->rebalance.partitionsToMove, 2u);
  EXPECT_EQ(state().lastRebalance->rebalance.partitionsMoved, 2u);
}

TEST_F(TrackedMove, CountsAPartitionOnceWhenAFurtherPlanChangesItsTarget) {
  bootstrapTracked(3, owners({1}));
  beginMove(owners({2}));
  beginMove(owners({3}));
  EXPECT_EQ(released_, Lines{"node-2"});
  finishCopies();
  EXPECT_EQ(summary(), "listed 3");
  EXPECT_EQ(state().lastRebalance->rebalance.partitionsToMove, 1u);
  EXPECT_EQ(state().lastRebalance->rebalance.partitionsMoved, 1u);
}

TEST_F(TrackedMove, KeepsTheRunningMovesWhenTheLeaderPlansTheOthersAgain) {
  bootstrapTracked(3, owners({1}), 2);
  must(plan({{kFirst, owners({2})}, {PartitionId(1), owners({3})}}));
  must(BeginMoves{state().rebalance->plan, {kFirst}});
  must(ControlRebalance{state().rebalance->plan, ControlRebalance::Action::Cancel, true});
  EXPECT_TRUE(state().pendingMoves.empty());
  finishCopies();
  EXPECT_EQ(summary(), "listed 2");
  EXPECT_EQ(state().lastRebalance->outcome, RebalanceOutcome::Completed);
}

TEST_F(TrackedMove, RefusesAFurtherPlanWhileTheRebalanceIsPaused) {
  bootstrapTracked(3, owners({1}), 2);
  beginMove(owners({2}));
  must(ControlRebalance{{}, ControlRebalance::Action::Pause});
  EXPECT_EQ(run(plan({{PartitionId(1), owners({3})}})).code, OutcomeCode::RebalanceRunning);
}

}  // namespace
}  // namespace clusterkit
