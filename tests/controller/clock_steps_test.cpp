// All clocks are stepped: the controller adjusts the time of the state.
#include <gtest/gtest.h>

#include "cluster_sim.hpp"

namespace clusterkit::test {
namespace {

// Moves all clocks a year ahead for 4 s, and writes meanwhile.
void takeClockExcursion(ClusterSim& sim) {
  sim.wallJump = std::chrono::hours(365 * 24);
  sim.run(seconds(2));
  sim.apply(CreateToken{"t", std::string(kSecretHashBytes, 'h'), {parseRule("nodes=read")}, seconds(60)});
  sim.run(seconds(2));
  sim.wallJump = {};
}

TEST(SteppedClock, IsAdjustedOnceAndATokenExpiresOnTime) {
  ClusterSim sim({}, 3);
  const WallTime expiry = sim.nowPair().wall + seconds(2 + 60);
  takeClockExcursion(sim);
  sim.run(seconds(3));
  EXPECT_LE(sim.state().lastStamp, sim.nowPair().wall);
  EXPECT_EQ(sim.state().tokens.find("t")->expiresAt, expiry);
  sim.run(seconds(20));
  EXPECT_EQ(sim.proposed<AdjustClock>(), 1U);
}

TEST(SteppedClock, IsAdjustedByALeaderThatHasNotSeenTheStep) {
  ClusterSim sim({}, 3);
  takeClockExcursion(sim);
  sim.controller.onBecomeLeader(sim.state(), sim.consensus, std::nullopt, sim.nowPair());
  sim.run(seconds(3));
  EXPECT_LE(sim.state().lastStamp, sim.nowPair().wall);
  EXPECT_TRUE(sim.state().tokens.find("t")->expired(sim.nowPair().wall + seconds(60)));
}

TEST(SteppedClock, CostsATokenNothingWhenTheClocksWereBehind) {
  ClusterSim sim({}, 3);
  sim.apply(CreateToken{"t", std::string(kSecretHashBytes, 'h'), {parseRule("nodes=read")}, seconds(60)});
  const WallTime expiry = sim.state().tokens.find("t")->expiresAt;
  sim.wallJump = -std::chrono::hours(365 * 24);
  sim.run(seconds(5));
  EXPECT_LT(sim.state().tokens.find("t")->expiresAt, expiry);
  sim.wallJump = {};
  sim.run(seconds(3));
  EXPECT_EQ(sim.state().tokens.find("t")->expiresAt, expiry);
}

}  // namespace
}  // namespace clusterkit::test
