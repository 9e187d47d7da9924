// Tests how the cluster treats a primary that reaches no replica, and how it records a rollback.
#include "cluster/apply/application_fixture.hpp"
#include "facade/application_health.hpp"

namespace clusterkit {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class UnreachableReplicas : public ApplicationFixture {
 protected:
  // Node 1 is the primary of three in-sync owners, and reports both replicas.
  void reportBoth(FeatureLevel level, bool areSuspect = false) {
    found(1, level);
    for (const int number : {1, 2, 3}) start(number);
    must(BeginMoves{must(plan({{kPartition, {member(1), member(2), member(3)}}}, HandoffMode::Safe)),
                    {kPartition}});
    finishCopies();
    write();
    if (areSuspect)
      for (const int number : {2, 3}) setStatus(number, NodeStatus::Suspect);
    for (const int number : {2, 3}) must(ReportOwnerSync{member(1), member(number), false});
  }
  std::size_t rollbacksAfter(int hours) const {
    return facade::recentRollbacks(state(), now_ + std::chrono::hours(hours)).size();
  }
};

TEST_F(UnreachableReplicas, ReplaceThePrimaryOnceOneHasCaughtUp) {
  reportBoth(kIsolatedPrimaryLevel);
  EXPECT_EQ(state().partitions->primaryOf(kPartition), member(3));
  EXPECT_THAT(whole(), ElementsAre("node-1", "node-3"));
  must(ReportOwnerSync{member(3), member(2), true});
  finishCopies();
  must(ReportOwnerSync{member(3), member(1), true});
  EXPECT_THAT(whole(), ElementsAre("node-2", "node-3"));
  EXPECT_THAT(facade::applicationProblems(state()),
              ElementsAre(HasSubstr("node-1 could reach none of its replicas")));
  finishCopies();
  EXPECT_THAT(facade::applicationProblems(state()), IsEmpty());
}

// The first primary's fault has ended while its reports were on their way, and its successor's has begun.
TEST_F(UnreachableReplicas, ReplaceASuccessorThatReachesNobodyEither) {
  reportBoth(kNewestLevel);
  must(ReportOwnerSync{member(3), member(1), false});
  EXPECT_EQ(state().partitions->primaryOf(kPartition), member(1));
  EXPECT_THAT(whole(), ElementsAre("node-1", "node-3"));
  must(ReportOwnerSync{member(1), member(2), true});
  finishCopies();
  EXPECT_THAT(whole(), ElementsAre("node-1", "node-2"));
}

TEST_F(UnreachableReplicas, LeaveIfTheirNodesAreSuspect) {
  reportBoth(kNewestLevel, true);
  EXPECT_THAT(whole(), ElementsAre("node-1"));
}

TEST_F(UnreachableReplicas, LeaveAtOlderFeatureLevels) {
  reportBoth(kIsolatedPrimaryLevel - 1);
  EXPECT_THAT(whole(), ElementsAre("node-1"));
  startWiped(1);
  EXPECT_EQ(rollbacksAfter(0), 0u);
}

TEST_F(UnreachableReplicas, AreReportedForADayIfTheyTakeOverWithOldData) {
  reportBoth(kAwaitedDataLevel - 1);
  must(ReportOwnerSync{member(3), member(1), false});
  EXPECT_EQ(rollbacksAfter(0), 0u);
  startWiped(3);
  finishCopies();
  move(2, 3);
  EXPECT_EQ(rollbacksAfter(23), 1u);
  EXPECT_EQ(rollbacksAfter(25), 0u);
}

TEST_F(UnreachableReplicas, CauseNoWarningIfTheOperatorPromotesThem) {
  reportBoth(kNewestLevel, true);
  for (const int number : {2, 3}) setStatus(number, NodeStatus::Active);
  setStatus(1, NodeStatus::Down);
  must(GiveUpWaiting{kPartition});
  EXPECT_EQ(rollbacksAfter(0), 0u);
}

TEST_F(UnreachableReplicas, AreInSyncOnlyInTheRunThatTheirNodeHears) {
  reportBoth(kNewestLevel);
  facade::NodeView node;
  node.member = member(3);
  EXPECT_EQ(facade::whyApplicationIsNotInSync(state(), node), "the application store has not started");
  node.applicationRun = state().findStore(member(3))->run;
  EXPECT_EQ(facade::whyApplicationIsNotInSync(state(), node), "");
}

}  // namespace
}  // namespace clusterkit
