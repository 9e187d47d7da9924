// How long sessions and lock delays last, by the clock of one node.
#include "controller/leases/session_keeper.hpp"

#include "cluster/apply/application_fixture.hpp"
#include "cluster/apply/state_fixture.hpp"

namespace clusterkit {
namespace {

using Ids = std::vector<std::string>;

// A node with the state of the fixture and a clock of its own.
class SessionTime : public StateFixture {
 protected:
  void SetUp() override {
    NodeSpec first = nodeSpec(1);
    first.version = versionWithLevel("0.9.0", kNewestLevel);
    ASSERT_TRUE(run(CreateCluster{clusterFacts(), first, kNewestLevel}).applied());
    leader_.onBecomeLeader(state(), clock_);
  }

  Outcome tell(CommandBody body) {
    const Outcome outcome = run(std::move(body));
    EXPECT_TRUE(outcome.applied()) << outcome.message;
    for (SessionKeeper* node : {&leader_, &follower_}) node->onState(state(), events_, clock_);
    return outcome;
  }
  std::string begin(SessionSpec spec) {
    return sessionId(state().facts->seed, tell(CreateSession{std::move(spec)}).index);
  }
  Ids expiredAfter(Duration time) {
    clock_ += time;
    return leader_.takeExpired(clock_, 10);
  }
  Duration delayAt(const SessionKeeper& node) const { return node.delayOf(LockSpace::Values, "job", clock_); }

  MonotonicTime clock_{1h};
  SessionKeeper leader_, follower_;
};

TEST_F(SessionTime, DelaysEveryLockWhenOneCommandReleasesThousands) {
  constexpr int kLocks = 10'000;
  std::vector<std::shared_ptr<const ClusterEvent>> released;
  for (int i = 0; i < kLocks; ++i) {
    SessionChange change{SessionChange::Kind::Released, "session", ""};
    change.space = LockSpace::Values;
    change.key = std::to_string(i);
    change.lockDelay = 15s;
    ClusterEvent event;
    event.body = std::move(change);
    released.push_back(std::make_shared<const ClusterEvent>(std::move(event)));
  }
  follower_.onState(state(), released, clock_);
  for (const Duration left : {15s, 10s, 5s, 0s}) {
    for (int i = kLocks - 1; i >= 0; i -= 101)
      ASSERT_EQ(follower_.delayOf(LockSpace::Values, std::to_string(i), clock_), left) << i;
    EXPECT_EQ(delayAt(follower_), 0s);
    clock_ += 5s;
    tell(SetValue{"other", "", {}});
  }
}

TEST_F(SessionTime, RevivesALockDelayAtARestartUnlessBothClocksSayThatItHasEnded) {
  SessionChange change{SessionChange::Kind::Released, "session", ""};
  change.space = LockSpace::Values;
  change.key = "job";
  change.lockDelay = 1h;
  ClusterEvent event;
  event.stamp = state().lastStamp;
  event.body = change;
  const auto delayAfterReplay = [&](Duration startedAfter, Duration nextStampAfter) {
    SessionKeeper restarted(event.stamp + startedAfter);
    restarted.onState(state(), std::vector{std::make_shared<const ClusterEvent>(event)}, clock_);
    ClusterState later = state();
    later.lastStamp += nextStampAfter;
    restarted.onState(later, {}, clock_);
    return delayAt(restarted);
  };
  EXPECT_EQ(delayAfterReplay(2h, 2h), 0s);
  EXPECT_EQ(delayAfterReplay(2h, 1min), 1h);
  EXPECT_EQ(delayAfterReplay(1min, 2h), 1h);
}

TEST_F(SessionTime, EndsWhenNobodyRenewsTheSession) {
  const std::string id = begin({.ttl = 10s});
  begin({.ttl = 0s});  // has no end
  EXPECT_EQ(leader_.nextExpiry(), clock_ + 10s);
  EXPECT_EQ(follower_.nextExpiry(), MonotonicTime::max()) << "only the leader counts";
  EXPECT_EQ(expiredAfter(9s), Ids());
  EXPECT_TRUE(leader_.renew(state(), id, clock_));
  EXPECT_EQ(expiredAfter(9s), Ids());
  EXPECT_EQ(expiredAfter(1s), Ids{id});
  EXPECT_EQ(expiredAfter(1h), Ids()) << "each is told once";
}

// Its end may be in the log already.
TEST_F(SessionTime, ASessionThatHasExpiredIsNotRenewed) {
  const std::string id = begin({.ttl = 10s});
  ASSERT_EQ(expiredAfter(10s), Ids{id});
  EXPECT_FALSE(leader_.renew(state(), id, clock_));
  leader_.stillThere(id, clock_ + 1s);
  EXPECT_FALSE(leader_.renew(state(), id, clock_));
  EXPECT_EQ(expiredAfter(1s), Ids{id});
  EXPECT_FALSE(leader_.renew(state(), "unknown", clock_));
}

TEST_F(SessionTime, ASessionThatHasEndedMeanwhileDoesNotExpireAgain) {
  const std::string id = begin({.ttl = 10s});
  ASSERT_EQ(expiredAfter(10s), Ids{id});
  tell(EndSession{id, SessionEnd::Expired});
  leader_.stillThere(id, clock_ + 1s);
  EXPECT_EQ(expiredAfter(1h), Ids());
}

TEST_F(SessionTime, ANewLeaderGivesEverySessionItsWholeTimeAgain) {
  const std::string id = begin({.ttl = 10s});
  clock_ += 9s;
  follower_.onBecomeLeader(state(), clock_);
  leader_.onStepDown();
  EXPECT_EQ(follower_.nextExpiry(), clock_ + 10s);
  EXPECT_EQ(expiredAfter(1h), Ids());
}

TEST_F(SessionTime, ALockIsKeptBackAfterTheEndOfItsSessionOnEveryNode) {
  const std::string id = begin({.ttl = 10s, .lockDelay = 5s});
  tell(AcquireLock{"job", "", id});
  tell(ReleaseLock{"job", "", id});
  EXPECT_EQ(delayAt(leader_), 0s) << "who releases a lock has done with it";
  tell(AcquireLock{"job", "", id});
  tell(EndSession{id, SessionEnd::Expired});
  clock_ += 2s;
  EXPECT_EQ(delayAt(leader_), 3s);
  EXPECT_EQ(delayAt(follower_), 3s);
  clock_ += 3s;
  EXPECT_EQ(delayAt(follower_), 0s);
}

TEST_F(SessionTime, ANodeThatBeginsWithASnapshotKnowsTheDelaysThatAreNotOver) {
  const std::string id = begin({.ttl = 10s, .lockDelay = 5s});
  tell(AcquireLock{"job", "", id});
  tell(EndSession{id, SessionEnd::Expired});
  SessionKeeper early, late;
  early.onState(state(), {}, clock_);
  EXPECT_EQ(delayAt(early), 5s);
  for (int second = 0; second < 6; ++second) tell(SetValue{"other", "", {}});
  late.onState(state(), {}, clock_);
  EXPECT_EQ(delayAt(late), 0s);
}

TEST_F(SessionTime, ASnapshotEndsTheDelayOfALockThatWasAcquiredSince) {
  const std::string first = begin({.ttl = 10s, .lockDelay = 1h}), second = begin({.ttl = 10s});
  tell(AcquireLock{"job", "", first});
  tell(EndSession{first, SessionEnd::Expired});
  SessionKeeper lagging = follower_, fresh;
  tell(AcquireLock{"job", "", second});
  tell(ReleaseLock{"job", "", second});
  for (SessionKeeper* node : {&lagging, &fresh}) {
    node->onState(state(), {}, clock_);
    EXPECT_EQ(delayAt(*node), 0s);
  }
}

using SessionTimeAfterARestore = ApplicationFixture;

TEST_F(SessionTimeAfterARestore, EachLeaderWaitsUntilTheClusterKnowsThatItIsOver) {
  found(0x11);
  restore(ClusterState(state()), 1);
  const MonotonicTime start{1h};
  SessionKeeper first, second;
  first.onBecomeLeader(state(), start);
  EXPECT_EQ(first.lockWait(start + 40s), 20s);
  second.onBecomeLeader(state(), start + 40s);
  EXPECT_EQ(second.nextExpiry(), start + 100s) << "it cannot know for how long the first one has led";
  EXPECT_FALSE(second.takeResumption(start + 99s));
  EXPECT_TRUE(second.takeResumption(start + 100s));
  EXPECT_FALSE(second.takeResumption(start + 100s));

  must(ResumeLocks{});
  first.onState(state(), events_, start + 1s);
  EXPECT_EQ(first.lockWait(start + 1s), 0s) << "an operator may end it early";
}

}  // namespace
}  // namespace clusterkit
