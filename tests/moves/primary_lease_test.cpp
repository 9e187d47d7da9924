// The primary lease, as the leader (LeaseWatch) and a node (LeaseClock) time it.
#include "cluster/replication/lease_clock.hpp"
#include "controller/liveness/lease_watch.hpp"
#include "moves/tracked_fixture.hpp"

namespace clusterkit {
namespace {

class PrimaryLeaseFixture : public TrackedFixture {
 protected:
  static constexpr Duration kLease = kDefaultPrimaryLease;
  static constexpr MonotonicTime kStart{1h};

  void SetUp() override { bootstrap(3, owners({1, 2})); }
};

class LeaseWatchTest : public PrimaryLeaseFixture {
 protected:
  void become(int number, NodeStatus wanted, Duration at) {
    must(status(number, wanted));
    watch_.observe(state(), kStart + at);
  }
  bool hasExpired(int number, Duration at) const {
    return watch_.hasExpired(state(), node(number), kLease, kStart + at);
  }
  void lagsForASecond(int number) {
    watch_.onAnswer(member(number), true, kStart);
    watch_.onAnswer(member(number), true, kStart + 1s);
  }

  LeaseWatch watch_;
};

TEST_F(LeaseWatchTest, LetsALeaseExpireOneDurationAfterTheNodeBecameSuspect) {
  EXPECT_FALSE(hasExpired(2, 1h));
  become(2, NodeStatus::Suspect, 0s);
  watch_.observe(state(), kStart + 1s);
  EXPECT_FALSE(hasExpired(2, kLease - 1ms));
  EXPECT_TRUE(hasExpired(2, kLease));
  EXPECT_EQ(watch_.nextExpiry(kLease, kStart), kStart + kLease);
  EXPECT_EQ(watch_.nextExpiry(kLease, kStart + kLease), MonotonicTime::max());
}

TEST_F(LeaseWatchTest, WaitsAgainWhenTheNodeWasActiveInBetween) {
  become(2, NodeStatus::Suspect, 0s);
  become(2, NodeStatus::Active, 500ms);
  become(2, NodeStatus::Suspect, 1s);
  EXPECT_FALSE(hasExpired(2, kLease));
}

TEST_F(LeaseWatchTest, LetsTheLeaseOfAStoppingNodeExpireOneDurationAfterItsLastPrimaryHasMoved) {
  must(AnnounceStop{member(1), 1});
  watch_.observe(state(), kStart);
  EXPECT_FALSE(hasExpired(1, 1h));
  must(PromoteReplicas{state().mapEpoch(), {{kFirst, owners({2, 1})}}});
  watch_.observe(state(), kStart + 1s);
  EXPECT_FALSE(hasExpired(1, 1s + kLease - 1ms));
  EXPECT_TRUE(hasExpired(1, 1s + kLease));
}

TEST_F(LeaseWatchTest, DoesNotWaitForANodeWithoutPartitionsOrInAnotherHandoffMode) {
  EXPECT_TRUE(hasExpired(3, 0s));
  RebalancePolicy policy;
  policy.handoff = HandoffMode::Safe;
  must(SetRebalancePolicy{policy});
  EXPECT_TRUE(hasExpired(2, 0s));
}

TEST_F(LeaseWatchTest, NamesANodeAsLaggingOnlyWhileItKeepsSayingSo) {
  watch_.onAnswer(member(2), true, kStart);
  EXPECT_TRUE(watch_.lagging(state()).empty());
  watch_.onAnswer(member(2), true, kStart + 500ms);
  EXPECT_EQ(watch_.lagging(state()), std::set{member(2)});
  watch_.onAnswer(member(2), false, kStart + 1s);
  EXPECT_TRUE(watch_.lagging(state()).empty());
}

TEST_F(LeaseWatchTest, NamesNobodyWhenMostNodesLag) {
  lagsForASecond(2);
  lagsForASecond(3);
  EXPECT_TRUE(watch_.lagging(state()).empty());
}

TEST_F(LeaseWatchTest, NamesANodeWithABrokenLinkUntilItIsDown) {
  watch_.setLinkBroken(member(2), true);
  EXPECT_EQ(watch_.lagging(state()), std::set{member(2)});
  become(2, NodeStatus::Down, 0s);
  EXPECT_TRUE(watch_.lagging(state()).empty());
}

class LaggingOwner : public TrackedFixture {};

TEST_F(LaggingOwner, IsUnlistedOnlyWhereItIsNotInSyncYet) {
  bootstrapTracked(3, owners({1, 2}));
  beginMove(owners({1, 3}));
  copies(3);
  LeaseWatch watch;
  watch.setLinkBroken(member(2), true);
  EXPECT_FALSE(watch.nextUnlisting(state()));
  watch.setLinkBroken(member(2), false);
  watch.setLinkBroken(member(3), true);
  must(watch.nextUnlisting(state()).value_or(ReportCopies()));
  EXPECT_EQ(summary(), "listed 1 2, in sync 1 2, unlisted 3");
  EXPECT_EQ(orders(), Lines{"node-3 from node-1 node-2"});
  EXPECT_FALSE(watch.nextUnlisting(state()));
}

class LeaseClockTest : public PrimaryLeaseFixture {
 protected:
  LeaseClock clock_{member(2)};
};

TEST_F(LeaseClockTest, HoldsTheLeaseForOneDurationFromTheStartOfTheLatestBarrier) {
  EXPECT_FALSE(clock_.isHeld(kStart));
  clock_.confirm(kStart, state());
  clock_.confirm(kStart - 1s, state());
  EXPECT_TRUE(clock_.isHeld(kStart + kLease - 1ms));
  EXPECT_FALSE(clock_.isHeld(kStart + kLease));
}

TEST_F(LeaseClockTest, RenewsOnlyTheLeasesOfOtherNodesWhileItsOwnIsSuspect) {
  must(status(2, NodeStatus::Suspect));
  clock_.confirm(kStart, state());
  EXPECT_FALSE(clock_.isHeld(kStart));
  EXPECT_EQ(clock_.endFor(state().appliedIndex, kStart), kStart + kLease);
}

TEST_F(LeaseClockTest, GivesNoLeaseForAMapThatWasReplacedBeforeTheBarrier) {
  const LogIndex shown = state().appliedIndex;
  nodeFails(1);
  clock_.confirm(kStart, state());
  EXPECT_LT(clock_.endFor(shown, kStart), kStart);
}

TEST_F(LeaseClockTest, LagsOnlyWhileSomebodyNeedsALeaseThatHasLapsedForLong) {
  clock_.confirm(kStart, state());
  EXPECT_FALSE(clock_.isLagging(kStart + 3s));
  clock_.isHeld(kStart + 1s);
  EXPECT_FALSE(clock_.isLagging(kStart + kLease + 100ms));
  EXPECT_TRUE(clock_.isLagging(kStart + 3s));
  EXPECT_FALSE(clock_.isLagging(kStart + 1min));
}

}  // namespace
}  // namespace clusterkit
