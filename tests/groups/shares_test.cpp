// Who gets which partition: by number, and by load.
#include <gmock/gmock.h>

#include <algorithm>
#include <cmath>
#include <random>

#include "groups/even_shares.hpp"
#include "groups/load_shares.hpp"

namespace clusterkit {
namespace {

ShareProblem problemOf(std::size_t workers, std::size_t partitions) {
  ShareProblem problem{std::vector<ShareProblem::Worker>(workers),
                       std::vector<ShareProblem::Partition>(partitions)};
  shareEvenly(problem);
  return problem;
}

std::vector<double> countsOf(const ShareProblem& problem) {
  std::vector<double> counts(problem.workers.size());
  for (const auto& partition : problem.partitions) ++counts.at(partition.worker);
  return counts;
}

// The workers that have got partitions, once for each.
std::vector<std::size_t> receiversBetween(const ShareProblem& before, const ShareProblem& after) {
  std::vector<std::size_t> receivers;
  for (std::size_t p = 0; p < before.partitions.size(); ++p)
    if (before.partitions[p].worker != after.partitions[p].worker)
      receivers.push_back(after.partitions[p].worker);
  return receivers;
}

TEST(EvenShares, FollowWeightsFromAnyStartAndThenRest) {
  std::mt19937 random(1);
  for (int round = 0; round < 300; ++round) {
    ShareProblem problem = problemOf(1 + random() % 9, random() % 80);
    double weights = 0;
    for (auto& worker : problem.workers)
      weights += worker.weight = static_cast<std::uint32_t>(1 + random() % 4);
    for (auto& partition : problem.partitions) {
      partition.worker = random() % 4 == 0 ? kNoWorker : random() % problem.workers.size();
      partition.underWay = random() % 4 == 0;
    }
    shareEvenly(problem);
    const std::vector<double> counts = countsOf(problem);
    for (std::size_t w = 0; w < counts.size(); ++w)
      EXPECT_LT(std::abs(counts[w] - static_cast<double>(problem.partitions.size()) *
                                         problem.workers[w].weight / weights),
                1)
          << "round " << round;
    ShareProblem again = problem;
    for (auto& partition : again.partitions) partition.underWay = false;
    shareEvenly(again);
    EXPECT_THAT(receiversBetween(problem, again), testing::IsEmpty()) << "round " << round;
  }
}

TEST(EvenShares, MoveOnlyTheShareOfAWorkerThatJoins) {
  for (std::size_t workers = 1; workers < 25; ++workers) {
    const ShareProblem before = problemOf(workers, 100);
    ShareProblem after = before;
    after.workers.emplace_back();
    shareEvenly(after);
    EXPECT_EQ(receiversBetween(before, after), std::vector(100 / (workers + 1), workers));
  }
}

TEST(EvenShares, LeavePinsWhereTheyAreAndShareTheRest) {
  ShareProblem problem = problemOf(3, 10);
  for (std::size_t p = 0; p < 6; ++p) problem.partitions[p] = {.worker = 0, .pinned = true};
  shareEvenly(problem);
  EXPECT_THAT(countsOf(problem), testing::ElementsAre(6, 2, 2));
}

TEST(LoadShares, MakeRoomForAPartitionThatIsTooHeavyForEverybody) {
  ShareProblem problem{std::vector<ShareProblem::Worker>(4), {{0, 80}, {0, 60}}};
  for (std::size_t p = 0; p < 130; ++p) problem.partitions.push_back({1 + p % 3, 2});
  ASSERT_NEAR(excessOf(problem), 0.4, 0.001);
  for (int look = 0; look < 20; ++look) relieveBusiest(problem, 0.05, 6);
  EXPECT_LE(excessOf(problem), 0.05);
}

TEST(LoadShares, LeaveAHotPartitionAloneOnItsWorker) {
  ShareProblem problem = problemOf(3, 12);
  problem.partitions[0].load = 10;
  EXPECT_EQ(relieveBusiest(problem, 0.05, 100).size(), 3U);
  EXPECT_EQ(countsOf(problem)[problem.partitions[0].worker], 1);
  EXPECT_NEAR(excessOf(problem), 0, 0.001);
}

TEST(LoadShares, MoveNeitherPinsNorWhatRests) {
  ShareProblem problem{
      std::vector<ShareProblem::Worker>(2),
      {{.worker = 0, .pinned = true}, {.worker = 0, .rests = true}, {.worker = 0, .rests = true}}};
  EXPECT_THAT(relieveBusiest(problem, 0.05, 100), testing::IsEmpty());
}

TEST(LoadShares, GiveANewWorkerAtMostItsShareAndNobodyElseAnything) {
  ShareProblem before = problemOf(4, 100);
  for (std::size_t p = 0; p < 100; ++p) before.partitions[p].load = 1 + static_cast<double>(p % 7);
  ShareProblem after = before;
  after.workers.push_back({1, true});
  EXPECT_TRUE(fillNewWorkers(after));
  EXPECT_THAT(receiversBetween(before, after),
              testing::AllOf(testing::SizeIs(testing::Le(20U)), testing::Each(4U)));
  EXPECT_LT(excessOf(after), 0.1);
}

TEST(LoadShares, FillANewWorkerOfALargeGroupInSeveralPlans) {
  ShareProblem problem = problemOf(1, 8000);
  problem.workers.push_back({1, true});
  int plans = 1;
  while (!fillNewWorkers(problem) && plans < 100) ++plans;
  EXPECT_GT(plans, 1);
  EXPECT_THAT(countsOf(problem), testing::ElementsAre(4000, 4000));
}

}  // namespace
}  // namespace clusterkit
