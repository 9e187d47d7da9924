// The leader grants a lock to its waiters in order. These tests run complete nodes on simulated time.
#include <gtest/gtest.h>

#include <memory>
#include <optional>

#include "cluster/codec/command_codec.hpp"
#include "simulation/cluster.hpp"
#include "simulation/duties_plan.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

class LockQueue : public testing::Test {
 protected:
  void SetUp() override {
    cluster_.found();
    leader_ = cluster_.leader();
    follower_ = cluster_.node(MemberId(leader_->member().value % 3 + 1));
    for (std::string* session : {&ann_, &bob_, &cat_, &dan_})
      *session = sessionId(plan_.facts.seed, write(CreateSession{{.lockDelay = 2s}}).index);
    ASSERT_TRUE(isGranted(wait(ann_)));
  }
  const ClusterState& state() const { return leader_->coordinator().current(); }
  Outcome write(CommandBody body, std::optional<Idempotency> key = {}) {
    const auto result = std::make_shared<std::optional<WriteResult>>();
    follower_->coordinator().propose(std::move(body), {std::move(key)}, cluster_.scheduler().now() + 5s,
                                     [result](WriteResult written) { *result = std::move(written); });
    EXPECT_TRUE(cluster_.runUntil([&] { return result->has_value(); }, 6s));
    return result->value_or(WriteResult()).outcome;
  }
  DutyResult ask(Duty duty) {
    const auto result = std::make_shared<std::optional<Result<DutyResult>>>();
    follower_->gate().ask(std::move(duty), cluster_.scheduler().now() + 10s,
                          [result](Result<DutyResult> response) { result->emplace(std::move(response)); });
    EXPECT_TRUE(cluster_.runUntil([&] { return result->has_value(); }, 11s));
    return result->value().value();
  }
  DutyResult wait(const std::string& session, Duration time = 30s, std::uint64_t waiter = 1,
                  std::optional<Idempotency> key = {}, const std::string& lock = "job") {
    Command command;
    command.body = AcquireLock{lock, "", session};
    command.idempotency = std::move(key);
    return ask(AcquireLockDuty{encodeCommand(command), waiter, time});
  }
  static bool isGranted(const DutyResult& result) {
    return result.outcomeCode == static_cast<std::uint32_t>(OutcomeCode::Applied);
  }
  Outcome release(const std::string& session) { return write(ReleaseLock{"job", "", session}); }
  std::string holderAfter(Duration time) {
    cluster_.runFor(time);
    const LockRecord* lock = state().findLock(LockSpace::Values, "job");
    return lock != nullptr ? lock->session : "nobody";
  }
  LogIndex lockIndex() const { return state().findLock(LockSpace::Values, "job")->index; }

  const Plan plan_ = [] {
    Plan plan = withDuties(3);
    plan.facts.idempotencyRetain = 8;
    plan.facts.valueQuotaBytes = 4096;
    return plan;
  }();
  Cluster cluster_{plan_, Trace::Echo::Silent};
  SimNode *leader_ = nullptr, *follower_ = nullptr;
  std::string ann_, bob_, cat_, dan_;
};

TEST_F(LockQueue, GrantsInOrderAndPutsAFormerHolderLast) {
  cluster_.runFor(10s);  // A new cluster writes entries of its own.
  for (const std::string& session : {cat_, bob_, dan_}) ASSERT_TRUE(wait(session).queuedIn);
  std::string holder = ann_;
  for (const std::string& next : {cat_, bob_, dan_, ann_, cat_}) {
    const LogIndex before = state().appliedIndex;
    ASSERT_TRUE(release(holder).applied());
    ASSERT_TRUE(wait(holder).queuedIn);
    EXPECT_EQ(holder = holderAfter(100ms), next);
    EXPECT_EQ(state().appliedIndex.value, before.value + 2) << "only the release and one grant";
  }
}

TEST_F(LockQueue, ProposesTheGrantBeforeAReleaseOrResignationIsCommitted) {
  for (const std::string& session : {bob_, cat_}) wait(session);
  for (const SimNode* node : cluster_.running()) {
    DiskFaults& disk = cluster_.disk(node->member()).faults;
    disk.syncMin = disk.syncMax = 100ms;
  }
  release(ann_);
  EXPECT_EQ(holderAfter(20ms), bob_);
  write(DeleteValue{"job", {}, Fence{{}, "job", lockIndex()}});
  EXPECT_EQ(holderAfter(20ms), cat_);
}

TEST_F(LockQueue, WaitsForTheLockDelayAfterASessionEndsOrItsKeyIsDeleted) {
  for (const std::string& session : {bob_, cat_}) wait(session);
  write(EndSession{ann_});
  EXPECT_EQ(holderAfter(1800ms), "nobody");
  EXPECT_EQ(holderAfter(400ms), bob_);
  write(DeleteValue{"job", {}});
  EXPECT_EQ(holderAfter(1800ms), "nobody");
  EXPECT_EQ(holderAfter(400ms), cat_);
}

TEST_F(LockQueue, ARepeatedReleaseDoesNotSkipTheLockDelay) {
  const Idempotency key{"release", {}};
  ASSERT_TRUE(write(ReleaseLock{"job", "", ann_}, key).applied());
  ASSERT_TRUE(isGranted(wait(ann_)));
  wait(bob_);
  follower_->coordinator().propose(EndSession{ann_}, {}, cluster_.scheduler().now() + 5s, [](WriteResult) {});
  write(ReleaseLock{"job", "", ann_}, key);
  EXPECT_EQ(holderAfter(1s), "nobody");
}

TEST_F(LockQueue, KeepsTheTurnOfAWaiterBetweenItsRequests) {
  for (const std::string& session : {bob_, cat_}) wait(session);
  EXPECT_FALSE(wait(bob_, 0s).queuedIn);
  release(ann_);
  EXPECT_EQ(holderAfter(500ms), "nobody");
  EXPECT_TRUE(wait(dan_).queuedIn);
  EXPECT_TRUE(isGranted(wait(bob_, 30s, 2)));
}

TEST_F(LockQueue, SilentWaitersTogetherDelayTheOthersByOneSecondAndLoseTheirPlaces) {
  for (const std::string& session : {bob_, cat_}) wait(session, 200ms);
  wait(dan_);
  cluster_.runFor(200ms);
  release(ann_);
  EXPECT_EQ(holderAfter(500ms), "nobody");
  EXPECT_EQ(holderAfter(600ms), dan_);
  for (const std::string& session : {cat_, bob_}) wait(session, 30s, 2);
  release(dan_);
  EXPECT_EQ(holderAfter(100ms), cat_);
}

TEST_F(LockQueue, PassesOverAtOnceAWaiterThatDisconnectsReleasesOrEnds) {
  const std::string eve = sessionId(plan_.facts.seed, write(CreateSession{{}}).index);
  for (const std::string& session : {bob_, cat_, dan_, eve}) wait(session);
  ask(AbandonLockDuty{"job", bob_, 1});
  EXPECT_EQ(release(cat_).code, OutcomeCode::Locked);
  write(EndSession{dan_});
  release(ann_);
  EXPECT_EQ(holderAfter(100ms), eve);
}

TEST_F(LockQueue, TheEndOfAnEarlierRequestLeavesItsSuccessorWaiting) {
  wait(bob_, 30s, 1);
  wait(cat_);
  wait(bob_, 30s, 2);
  ask(AbandonLockDuty{"job", bob_, 1});
  wait(bob_, 0s, 1);
  release(ann_);
  EXPECT_EQ(holderAfter(100ms), bob_);
}

TEST_F(LockQueue, ARequestWithoutAWaitIgnoresTheQueueWhichThenContinues) {
  wait(bob_);
  wait(bob_, 0s);
  wait(cat_);
  release(ann_);
  EXPECT_TRUE(isGranted(wait(dan_, 0s, 0)));
  wait(bob_, 30s, 2);
  release(dan_);
  EXPECT_EQ(holderAfter(100ms), bob_);
}

TEST_F(LockQueue, LeavesTheLockFreeAtTheTurnOfClientsThatWaitByThemselves) {
  wait(bob_);
  for (const std::string& session : {cat_, dan_}) EXPECT_FALSE(isGranted(wait(session, 0s, 0)));
  release(ann_);
  wait(ann_);
  EXPECT_EQ(holderAfter(10s), bob_);
  release(bob_);
  EXPECT_EQ(holderAfter(800ms), "nobody");
  EXPECT_EQ(holderAfter(400ms), ann_);
}

TEST_F(LockQueue, AReleaseThatExceedsTheQuotaCostsNobodyItsTurn) {
  for (const std::string& session : {bob_, cat_}) wait(session);
  ASSERT_EQ(write(ReleaseLock{"job", std::string(5000, 'x'), ann_}).code, OutcomeCode::QuotaExceeded);
  write(ReleaseLock{"job", "done", ann_});
  EXPECT_EQ(holderAfter(100ms), bob_);
}

TEST_F(LockQueue, GrantsOnceToAWaiterWhoseKnownIndexHasAgedMeanwhile) {
  const Idempotency key{"bob", state().appliedIndex};
  ASSERT_TRUE(wait(bob_, 5min, 1, key).queuedIn);
  for (std::uint64_t n = 0; n < 12 * plan_.facts.idempotencyRetain; ++n)
    write(SetValue{"other", "", {}}, Idempotency{std::to_string(n), {}});
  release(ann_);
  ASSERT_EQ(holderAfter(100ms), bob_);
  const LogIndex granted = lockIndex();
  release(bob_);
  EXPECT_EQ(wait(bob_, 0s, 1, key).outcomeVersion, granted.value);
  EXPECT_EQ(holderAfter(100ms), "nobody");
}

TEST(LockQueues, RefusesRequestsBeyondItsMemoryAndRecoversAllOfIt) {
  LockQueues queues;
  const SharedText large(std::string(kMaxValueBytes, 'x'));
  const auto fill = [&] {
    int count = 0;
    while (queues.enter({{"job", large, std::to_string(count)}}, 1, MonotonicTime(1s))) ++count;
    return count;
  };
  const int count = fill();
  EXPECT_EQ(count, 63);
  EXPECT_EQ(queues.leaveAll("0"), std::vector<std::string>{"job"});
  queues.leave("job", std::to_string(count));
  queues.pause("job", "1", 1, {});
  EXPECT_EQ(queues.turn("job", MonotonicTime(1min)), nullptr);
  EXPECT_FALSE(queues.hasQueue("job"));
  EXPECT_EQ(fill(), count);
}

}  // namespace
}  // namespace clusterkit::sim
