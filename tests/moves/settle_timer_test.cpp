#include "controller/settle_timer.hpp"

#include "moves/tracked_fixture.hpp"

namespace clusterkit {
namespace {

class SettleTimerTest : public TrackedFixture {
 protected:
  static constexpr Duration kLease = 1500ms;
  static constexpr MonotonicTime kStart{1h};

  void SetUp() override { bootstrapTracked(3, owners({1, 2}), 2); }
  void listNewOwner(PartitionId partition, Duration at) {
    beginMove(owners({1, 3}), partition);
    copies(3, partition);
    timer_.observe(state(), kStart + at);
  }
  std::vector<PartitionId> dueAt(Duration at) {
    return timer_.next(state(), kLease, kStart + at).value_or(SettleCopies()).partitions;
  }

  SettleTimer timer_;
};

TEST_F(SettleTimerTest, WaitsForOneLeaseAndTheTimeOfAWrite) {
  EXPECT_EQ(timer_.nextWake(kLease, kStart), MonotonicTime::max());
  listNewOwner(kFirst, 0s);
  EXPECT_TRUE(dueAt(kLease + kWriteTime - 1ms).empty());
  const Duration wake = timer_.nextWake(kLease, kStart) - kStart;
  EXPECT_LT(wake, kLease + kWriteTime + 100ms);
  EXPECT_EQ(dueAt(wake), std::vector{kFirst});
}

TEST_F(SettleTimerTest, RepeatsItsCommandUntilTheStateShowsIt) {
  listNewOwner(kFirst, 0s);
  EXPECT_FALSE(dueAt(3s).empty());
  must(timer_.next(state(), kLease, kStart + 3s).value_or(SettleCopies()));
  EXPECT_TRUE(orderOf(3));
  EXPECT_TRUE(dueAt(3s).empty());
}

TEST_F(SettleTimerTest, LetsTheWaitsOfPartitionsOverlap) {
  listNewOwner(kFirst, 0s);
  listNewOwner(PartitionId(1), 1s);
  EXPECT_EQ(dueAt(2500ms), std::vector{kFirst});
  EXPECT_EQ(dueAt(3s).size(), 2u);
}

TEST_F(SettleTimerTest, WaitsAgainWhenThePartitionChangesAgain) {
  listNewOwner(kFirst, 0s);
  must(PromoteReplicas{state().mapEpoch(), {{kFirst, owners({2, 1, 3})}}});
  timer_.observe(state(), kStart + 1s);
  EXPECT_TRUE(dueAt(2900ms).empty());
  EXPECT_EQ(dueAt(3100ms), std::vector{kFirst});
}

TEST_F(SettleTimerTest, WaitsAgainUnderANewLeader) {
  listNewOwner(kFirst, 0s);
  timer_ = {};
  timer_.observe(state(), kStart + 1h);
  EXPECT_TRUE(dueAt(1h + kLease).empty());
  EXPECT_FALSE(dueAt(1h + 3s).empty());
}

}  // namespace
}  // namespace clusterkit
