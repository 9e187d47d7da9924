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

TEST(RefusalStreak, DoesNotWaitWhenATypeIsNeverAccepted) {
  RefusalStreak streak;
  streak.shouldRetry(200, {"value_change"}, 0);
  EXPECT_EQ(refuseAll(streak, "partition_change", 256, 1000), 1000U);
  streak.shouldRetry(200, {"value_change"}, 1'060'000'000'000);
  EXPECT_EQ(refuseAll(streak, "partition_change", 256, 2000), 2000U);
}

TEST(RefusalStreak, WaitsFiveMinutesWhenNothingWasAccepted) {
  RefusalStreak streak;
  EXPECT_EQ(refuseAll(streak, "partition_change", 256, 0), 300U);
  EXPECT_EQ(refuseAll(streak, "node_leave", 256, 1000), 1300U);
}

TEST(RefusalStreak, ProtectsANewTypeOnceWhileAHandledTypeIsRefusedToo) {
  RefusalStreak streak(SavedStreak{{"node_join"}});
  refuseAll(streak, "node_join", 1, 0);
  EXPECT_EQ(refuseAll(streak, "partition_change", 256, 0), 63U);
  streak.shouldRetry(200, {"node_join"}, 64'000'000'000);
  refuseAll(streak, "node_join", 1, 100);
  EXPECT_EQ(refuseAll(streak, "partition_change", 256, 100), 100U);
}

TEST(RefusalStreak, ProtectsEveryTypeOfAnAcceptedBatchAfterARestart) {
  RefusalStreak before;
  before.shouldRetry(200, {"node_join", "node_join", "value_change"}, 0);
  RefusalStreak streak(before.toSave());
  EXPECT_GT(refuseAll(streak, "value_change", 100, 0), 3600U);
}

TEST(RefusalStreak, ProtectsANewTypeAfterARestartOnlyDuringABackoff) {
  RefusalStreak before(SavedStreak{{"node_join"}});
  refuseAll(before, "node_join", 3, 0);
  RefusalStreak during(before.toSave());
  EXPECT_EQ(refuseAll(during, "partition_change", 256, 0), 62U);
  before.shouldRetry(200, {"node_join"}, 0);
  RefusalStreak after(before.toSave());
  EXPECT_EQ(refuseAll(after, "partition_change", 256, 0), 0U);
}

TEST(RefusalStreak, WaitsOnlyOnceWhenATypeIsNoLongerHandled) {
  RefusalStreak streak(SavedStreak{{"node_join", "value_change"}});
  EXPECT_EQ(refuseAll(streak, "value_change", 8, 0), 31U);
  streak.shouldRetry(200, {"node_join"}, 32'000'000'000);
  EXPECT_EQ(refuseAll(streak, "value_change", 100, 40), 40U);
}

}  // namespace
}  // namespace clusterkit::webhook
