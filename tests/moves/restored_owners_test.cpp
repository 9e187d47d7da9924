// Tests that the data of the nodes which a restore has removed reaches the primaries when they join again.
#include "cluster/model/restored_owners.hpp"

#include "base/cluster_generation.hpp"
#include "cluster/apply/restored_state.hpp"
#include "controller/rebalancer.hpp"
#include "moves/tracked_fixture.hpp"

namespace clusterkit {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

// Node N returns as the member 10 + N, because its data directory is new.
class RestoredOwners : public TrackedFixture {
 protected:
  void restoreOn(int first) {
    const ClusterId next = *nextGeneration(state().facts->id, 7);
    builder_ = StateBuilder(restoredState(state(), {next, member(first), {}, {}, now_}));
    index_ = state().appliedIndex.value;
    term_ = state().appliedTerm;
    released_.clear();
  }
  void joins(int number) {
    NodeSpec spec = newestSpec(number);
    spec.member = member(10 + number);
    must(AddNode{spec, {}});
  }
  void becomesActive(int number) { must(status(10 + number, NodeStatus::Active)); }
  void returnsWithItsProgram(int number) {
    joins(number);
    becomesActive(number);
    startProgram(10 + number);
  }
  // Carries out what the leader decides at this time. Returns whether it has decided anything.
  bool leaderActsAt(Duration time) {
    rebalancer_.observe(state(), damping_, MonotonicTime(1h + time));
    const std::optional<CommandBody> command = rebalancer_.next(state(), damping_, MonotonicTime(1h + time));
    if (command) must(*command);
    return command.has_value();
  }
  void beginEmpty() {
    leaderActsAt(0s);
    while (ownersOf(0).empty()) ASSERT_TRUE(leaderActsAt(kRestoredOwnersWait));
  }

  Rebalancer rebalancer_{RebalancePolicy(), {}, {}};
  FlapDamping damping_;
};

TEST_F(RestoredOwners, BecomeThePrimaryOfWhatTheFirstNodeLacks) {
  bootstrapTracked(3, owners({2, 3}));
  restoreOn(1);
  EXPECT_EQ(summary(), "listed");
  ASSERT_EQ(copyWaits(state()).size(), 1u);
  EXPECT_THAT(copyWaits(state()).front().reason, HasSubstr("not joined since the restore (node-2, node-3)"));
  EXPECT_TRUE(copyWaits(state()).front().isProblem);

  returnsWithItsProgram(2);
  EXPECT_EQ(summary(), "listed 12");
  EXPECT_THAT(copyWaits(state()), IsEmpty());
  returnsWithItsProgram(3);
  EXPECT_THAT(orders(), Contains("node-2 from node-3"));
  finishCopies();
  EXPECT_EQ(summary(), "listed 12 13");
  EXPECT_THAT(released_, IsEmpty());
}

TEST_F(RestoredOwners, AreMergedAlsoIfTheFirstNodeOwnedThePartitionInTheBackup) {
  bootstrapTracked(2, owners({1, 2}));
  restoreOn(1);
  EXPECT_EQ(countAwaitedOwners(state()), 0u);
  returnsWithItsProgram(2);
  EXPECT_THAT(orders(), Contains("node-1 from node-2"));
}

TEST_F(RestoredOwners, AreAwaitedForALimitedTimeThatBeginsAgainWithEach) {
  bootstrapTracked(3, owners({2}), 2);
  beginMove(owners({3}), PartitionId(1));
  finishCopies(PartitionId(1));
  restoreOn(1);
  EXPECT_FALSE(leaderActsAt(0s));
  EXPECT_FALSE(leaderActsAt(kRestoredOwnersWait - 1s));
  returnsWithItsProgram(3);
  EXPECT_FALSE(leaderActsAt(kRestoredOwnersWait));
  EXPECT_FALSE(leaderActsAt(2 * kRestoredOwnersWait - 1s));
  while (ownersOf(0).empty()) ASSERT_TRUE(leaderActsAt(2 * kRestoredOwnersWait));

  const auto isMissing = testing::Field(&CopyWait::kind, CopyWaitKind::OwnersMissing);
  EXPECT_THAT(copyWaits(state()),
              Contains(testing::AllOf(isMissing, testing::Field(&CopyWait::isProblem, false))));
  now_ += 25h;
  must(SetValue{"key", "value", {}});
  EXPECT_THAT(copyWaits(state()), testing::Not(Contains(isMissing)));
}

TEST_F(RestoredOwners, AreNotAwaitedAfterAManualRebalance) {
  bootstrapTracked(2, owners({2}));
  restoreOn(1);
  rebalancer_.requestManual();
  while (ownersOf(0).empty()) ASSERT_TRUE(leaderActsAt(0s));
}

TEST_F(RestoredOwners, KeepTheirDataUntilAPrimaryThatBeganEmptyHasMergedIt) {
  bootstrapTracked(2, owners({2}));
  restoreOn(1);
  beginEmpty();
  joins(2);
  EXPECT_EQ(summary(), "listed 1, in sync 1, unlisted 12");
  becomesActive(2);
  EXPECT_EQ(summary(), "listed 1, in sync 1, unlisted 12") << "its program starts later";
  startProgram(12);
  EXPECT_THAT(orders(), ElementsAre("node-1 from node-2"));
  EXPECT_THAT(released_, IsEmpty());
  finishCopies();
  EXPECT_EQ(summary(), "listed 1");
  EXPECT_THAT(released_, ElementsAre("node-2"));
}

TEST_F(RestoredOwners, AreRememberedThroughASecondRestore) {
  bootstrapTracked(2, owners({2}));
  restoreOn(1);
  beginEmpty();
  joins(2);
  restoreOn(1);
  NodeSpec spec = newestSpec(2);
  spec.member = member(22);
  must(AddNode{spec, {}});
  must(status(22, NodeStatus::Active));
  startProgram(22);
  EXPECT_THAT(orders(), ElementsAre("node-1 from node-2"));
}

TEST_F(RestoredOwners, ExchangeTheirDataWithTheOwnersWithoutDataHooks) {
  bootstrap(2, owners({2}));
  restoreOn(1);
  beginEmpty();
  joins(2);
  EXPECT_EQ(summary(), "listed 1 12");
  EXPECT_THAT(orders(), ElementsAre("node-1 from node-2", "node-2 from node-1"));
}

TEST_F(RestoredOwners, AreMergedWhenProgramsStartThatTheBackupDidNotKnow) {
  bootstrap(2, owners({2}));
  restoreOn(1);
  beginEmpty();
  joins(2);
  becomesActive(2);
  startProgram(1);
  startProgram(12);
  EXPECT_THAT(orders(), Contains("node-1 from node-2"));
}

TEST_F(RestoredOwners, AreNotMergedForAProgramThatIsDeployedDaysLater) {
  bootstrap(2, owners({2}));
  restoreOn(1);
  joins(2);
  becomesActive(2);
  assign({{kFirst, owners({1})}});
  now_ += 25h;
  startProgram(1);
  startProgram(12);
  EXPECT_EQ(summary(), "listed 1");
}

TEST_F(RestoredOwners, DoNotIncludeANodeThatAnOperatorHasRemoved) {
  bootstrapTracked(2, owners({1, 2}));
  removeNode(2);
  returnsWithItsProgram(2);
  EXPECT_EQ(summary(), "listed 1");
}

}  // namespace
}  // namespace clusterkit
