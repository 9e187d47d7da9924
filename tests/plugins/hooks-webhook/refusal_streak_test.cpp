#include "refusal_streak.hpp"

#include <gmock/gmock.h>

namespace clusterkit::webhook {
namespace {

TEST(RefusalStreak, GivesUpEverFewerEventsWhileAllAreRefused) {
  RefusalStreak streak;
  std::vector<std::uint64_t> givenUp;
  for (std::uint64_t second = 0; second < 200; ++second)
    if (!streak.shouldRetry(second % 2 == 0 ? 403 : 404, 1, second * 1'000'000'000))
      givenUp.push_back(second);
  EXPECT_THAT(givenUp, testing::ElementsAre(0, 1, 2, 3, 5, 9, 17, 33, 65, 125, 185));
}

TEST(RefusalStreak, DoesNotPauseForBatchesOrScatteredRefusals) {
  RefusalStreak streak;
  for (int round = 0; round < 10; ++round) {
    EXPECT_FALSE(streak.shouldRetry(404, 50, 0));
    for (const int status : {404, 400, 404, 404, 200}) EXPECT_FALSE(streak.shouldRetry(status, 1, 0));
  }
}

}  // namespace
}  // namespace clusterkit::webhook
