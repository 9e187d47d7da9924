#include "os/waits.hpp"

#include <gtest/gtest.h>

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

TEST(DoubledPause, StartsAtTheMinimumAndDoublesUpToTheMaximum) {
  EXPECT_EQ(doubledPause(0ms, 100ms, 1s), 100ms);
  EXPECT_EQ(doubledPause(100ms, 100ms, 1s), 200ms);
  EXPECT_EQ(doubledPause(800ms, 100ms, 1s), 1s);
  EXPECT_EQ(doubledPause(1s, 100ms, 1s), 1s);
}

TEST(DoubledPause, IsTheMaximumWhenTheMinimumIsAboveIt) { EXPECT_EQ(doubledPause(0s, 2s, 1s), 1s); }

TEST(BackoffPause, DoublesTheFirstPauseUpToTheMaximum) {
  EXPECT_EQ(backoffPause(0, 100ms, 1s), 100ms);
  EXPECT_EQ(backoffPause(3, 100ms, 1s), 800ms);
  EXPECT_EQ(backoffPause(4, 100ms, 1s), 1s);
  EXPECT_EQ(backoffPause(0, 2s, 1s), 1s);
}

TEST(BackoffPause, DoesNotOverflowAfterManyFailures) {
  EXPECT_EQ(backoffPause(UINT64_MAX, 1ns, std::chrono::nanoseconds::max()), std::chrono::nanoseconds::max());
  EXPECT_EQ(backoffPause(UINT64_MAX, 0s, 1s), 0s);
}

TEST(PollTimeout, RoundsUpToMilliseconds) {
  EXPECT_EQ(pollTimeout(1ns), 1);
  EXPECT_EQ(pollTimeout(1ms), 1);
  EXPECT_EQ(pollTimeout(1001us), 2);
}

TEST(PollTimeout, IsZeroWhenTheDeadlineHasPassed) {
  EXPECT_EQ(pollTimeout(0ns), 0);
  EXPECT_EQ(pollTimeout(-1ms), 0);
}

TEST(PollTimeout, StaysWithinTheMaximumAndAnInt) {
  EXPECT_EQ(pollTimeout(1h, 1min), 60'000);
  EXPECT_EQ(pollTimeout(std::chrono::nanoseconds::max()), std::numeric_limits<int>::max());
  EXPECT_EQ(pollTimeout(1000h, 1000h), std::numeric_limits<int>::max());
}

}  // namespace
}  // namespace clusterkit
