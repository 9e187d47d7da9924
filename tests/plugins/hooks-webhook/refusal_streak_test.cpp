#include "refusal_streak.hpp"

#include <gmock/gmock.h>

namespace clusterkit::webhook {
namespace {

TEST(RefusalStreak, GivesUpEverFewerEventsWhileAllAreRefused) {
  RefusalStreak streak;
  std::vector<std::uint64_t> givenUp;
  for (std::uint64_t second = 0; second < 200; ++second)
    if (!streak.shouldRetry(second % 2 == 0 ? 403 : 404, {"value_change"}, second * 1'000'000'000))
      givenUp.push_back(second);
  EXPECT_THAT(givenUp, testing::ElementsAre(0, 1, 2, 3, 5, 9, 17, 33, 65, 125, 185));
}

TEST(RefusalStreak, DoesNotPauseForBatchesOrScatteredRefusals) {
  RefusalStreak streak;
  for (int round = 0; round < 10; ++round) {
    EXPECT_FALSE(streak.shouldRetry(404, std::vector<std::string>(50, "value_change"), 0));
    for (const int status : {404, 400, 404, 404, 200})
      EXPECT_FALSE(streak.shouldRetry(status, {"value_change"}, 0));
  }
}

// Refuses `events` of one type, with one retry per second. Returns the second in which the last is given up.
std::uint64_t refuseAll(RefusalStreak& streak, const std::string& type, int events, std::uint64_t second) {
  for (int event = 0; event < events; ++event)
    while (streak.shouldRetry(404, {type}, second * 1'000'000'000)) ++second;
  return second;
}

TEST(RefusalStreak, WaitsOnlyOnceWhenATypeIsNeverAccepted) {
  RefusalStreak streak;
  streak.shouldRetry(200, {"value_change"}, 0);
  EXPECT_EQ(refuseAll(streak, "partition_change", 256, 1000), 1060U);
  streak.shouldRetry(200, {"value_change"}, 1'060'000'000'000);
  EXPECT_EQ(refuseAll(streak, "partition_change", 256, 2000), 2000U);
}

TEST(RefusalStreak, WaitsFiveMinutesWhenNothingWasAccepted) {
  RefusalStreak streak;
  EXPECT_EQ(refuseAll(streak, "partition_change", 256, 0), 300U);
}

TEST(RefusalStreak, ProtectsATypeWhenItIsFirstSeenDuringADeployment) {
  RefusalStreak streak;
  streak.shouldRetry(200, {"node_join"}, 0);
  EXPECT_EQ(refuseAll(streak, "value_change", 8, 1000), 1031U);
  streak.shouldRetry(200, {"node_join", "node_join", "value_change"}, 1'032'000'000'000);
  EXPECT_GT(refuseAll(streak, "value_change", 100, 2000), 2000U + 3600);
}

}  // namespace
}  // namespace clusterkit::webhook
