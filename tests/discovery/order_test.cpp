#include "discovery/order.hpp"

#include <gmock/gmock.h>

#include <algorithm>
#include <set>

namespace clusterkit::discovery {
namespace {

// How often each instance comes first.
std::vector<int> firstPlaces(const std::vector<Standing>& standings, std::uint64_t draws) {
  std::vector<int> counts(standings.size());
  for (std::uint64_t seed = 0; seed < draws; ++seed) ++counts[drawOrder(standings, seed).front()];
  return counts;
}

TEST(DrawnOrder, GivesEachInstanceTheFirstPlaceByItsWeight) {
  const std::vector<int> counts = firstPlaces({{0, 6}, {0, 3}, {0, 1}, {0, 0}}, 10'000);
  EXPECT_NEAR(counts[0], 6000, 200);
  EXPECT_NEAR(counts[1], 3000, 200);
  EXPECT_NEAR(counts[2], 1000, 200);
  EXPECT_EQ(counts[3], 0);
}

TEST(DrawnOrder, TreatsEqualsAlikeAlsoWhenAllHaveTheWeight0) {
  for (const std::uint64_t weight : {0U, 5U})
    for (const int count : firstPlaces(std::vector(20, Standing{0, weight}), 10'000))
      EXPECT_NEAR(count, 500, 100);
}

TEST(DrawnOrder, KeepsRanksAndPutsTheWeight0LastInItsRank) {
  const std::vector<Standing> standings = {{0, 0}, {1, 9}, {1, 1}, {1, 0}, {1, 0}, {2, 65'535}};
  std::set<std::vector<std::uint32_t>> orders;
  for (std::uint64_t seed = 0; seed < 500; ++seed) orders.insert(drawOrder(standings, seed));
  const std::set<std::vector<std::uint32_t>> wanted = {
      {0, 1, 2, 3, 4, 5}, {0, 2, 1, 3, 4, 5}, {0, 1, 2, 4, 3, 5}, {0, 2, 1, 4, 3, 5}};
  EXPECT_EQ(orders, wanted);
}

TEST(DrawnOrder, HasEachInstanceOnceAndDependsOnlyOnTheSeed) {
  std::vector<Standing> standings;
  for (std::uint64_t count = 0; count < 3 * kWeightedPlaces; standings.push_back({0, ++count})) {
    const std::vector<std::uint32_t> order = drawOrder(standings, count);
    EXPECT_EQ(order, drawOrder(standings, count));
    EXPECT_EQ(std::set(order.begin(), order.end()).size(), count);
    EXPECT_THAT(order, testing::Each(testing::Lt(count)));
  }
}

}  // namespace
}  // namespace clusterkit::discovery
