// What the age of a node's state counts from, and how many barriers it costs.
#include "cluster/replication/state_age.hpp"

#include <gtest/gtest.h>

#include "support/simulated_loop.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;

class StateAges : public testing::Test {
 protected:
  std::size_t barriersInTicks(int count, bool hasLeader) {
    barriers_.clear();
    for (int i = 0; i < count; ++i) {
      scheduler_.runFor(250ms);
      age_.tick(hasLeader);
    }
    return barriers_.size();
  }

  Scheduler scheduler_{1};
  SimulatedLoop loop_{scheduler_};
  std::vector<StateAge::Confirmed> barriers_;
  StateAge age_{loop_, [this] { return loop_.now(); },
                [this](StateAge::Confirmed one) { barriers_.push_back(std::move(one)); }};
};

TEST_F(StateAges, CountsFromTheStartOfTheNewestBarrierThatCompleted) {
  for (int i = 0; i < 3; ++i) {
    age_.probe();
    scheduler_.runFor(1s);
  }
  EXPECT_EQ(age_.age(), std::nullopt);
  barriers_[1](Epoch(1));
  barriers_[0](Epoch(1));
  EXPECT_EQ(age_.age(), 2s);
}

TEST_F(StateAges, IsUnknownForAMapThatWasReplacedBeforeTheBarrierCompleted) {
  age_.probe();
  barriers_[0](Epoch(5));
  EXPECT_EQ(age_.age(Epoch(4)), std::nullopt);
  EXPECT_EQ(age_.age(Epoch(5)), 0s);
}

TEST_F(StateAges, ProbesOftenOnlyAfterARequestForTheAge) {
  EXPECT_EQ(barriersInTicks(8, true), 2U);
  EXPECT_EQ(barriersInTicks(8, false), 0U);
  for (int i = 0; i < 100; ++i) age_.age();
  EXPECT_EQ(barriersInTicks(8, false), 3U) << "one at once, and one in each of two ticks";
}

}  // namespace
}  // namespace clusterkit::test
