#include "parts/election_timer.hpp"

#include <gtest/gtest.h>

#include "parts/values.hpp"

namespace clusterkit::raft::test::parts {
namespace {

struct ElectionTimerTest : testing::Test {
  ElectionTimer timer{testOptions(), Prng(1)};
};

TEST_F(ElectionTimerTest, LearnerWaitsOneTimeoutLongerThanAVoter) {
  for (int draw = 0; draw < 100; ++draw) {
    timer.reset(t0, {.hasLeader = true, .onlyListens = false});
    EXPECT_EQ((timer.deadline() - t0) / timeout, 1);
    timer.reset(t0, {.hasLeader = true, .onlyListens = true});
    EXPECT_EQ((timer.deadline() - t0) / timeout, 2);
  }
}

TEST_F(ElectionTimerTest, OneMissedHeartbeatIsEnoughWhileTheLeaderIsSuspected) {
  timer.noteHeartbeat(t0);
  timer.noteLeaderContact(t0);
  timer.reset(t0, {.hasLeader = true, .onlyListens = false});
  timer.suspectLeader(t0);
  EXPECT_GE(timer.deadline(), t0 + 60ms);
  EXPECT_LT(timer.deadline(), t0 + 70ms);
  EXPECT_FALSE(timer.hearsLeader(t0 + 60ms));
  EXPECT_FALSE(timer.suspectsLeader(t0 + timeout));
  timer.clearSuspicion();
  EXPECT_TRUE(timer.hearsLeader(t0 + 60ms));
}

TEST_F(ElectionTimerTest, CampaigningSoonShortensTheWaitUnlessTheNodeAbstains) {
  timer.expire(t0);
  timer.allowForVotes(1min);
  EXPECT_EQ(timer.deadline(), t0 + 4 * timeout);
  timer.campaignSoon(t0);
  EXPECT_EQ(timer.deadline(), t0 + timeout);
  timer.abstain(t0);
  timer.campaignSoon(t0);
  EXPECT_EQ(timer.deadline(), t0 + 3 * timeout);
}

TEST_F(ElectionTimerTest, TimeoutRisesOnlyAfterAnOwnCampaignWithoutAWinner) {
  timer.noteCampaign(t0, term(1), false);
  timer.noteCampaign(t0, term(2), true);
  EXPECT_EQ(timer.timeout().at(t0), timeout);
  timer.noteCampaign(t0, term(3), false);
  EXPECT_EQ(timer.timeout().at(t0), 2 * timeout);
}

}  // namespace
}  // namespace clusterkit::raft::test::parts
