#include "cluster/serving/link_comparison.hpp"

#include <gtest/gtest.h>

#include <map>

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// Member 1 leads five witnesses.
class ComparedLinks : public testing::Test {
 protected:
  static LinkComparison at(std::uint64_t self) {
    return {MemberId(self), MemberId(1), {MemberId(1), MemberId(2), MemberId(3), MemberId(4), MemberId(5)}};
  }
  void run(LinkComparison& links, int rounds, const std::multimap<std::uint64_t, Duration>& roundTrips) {
    for (int i = 0; i < rounds; ++i) {
      now_ += LinkComparison::kRoundInterval;
      links.beginRound(++round_, now_);
      for (const auto& [member, time] : roundTrips) links.onReply(MemberId(member), round_, now_ + time);
    }
  }

  MonotonicTime now_;
  std::uint64_t round_ = 0;
};

TEST_F(ComparedLinks, FollowerOffersWhenItReachesAMajorityButNotTheLeader) {
  LinkComparison links = at(2);
  run(links, 7, {{1, 510ms}, {3, 1ms}, {4, 1ms}});
  EXPECT_FALSE(links.offersToLead());
  run(links, 1, {});
  EXPECT_TRUE(links.offersToLead());
}

TEST_F(ComparedLinks, FollowerOffersNothingWhenItsLinksAreOnlyALittleBetter) {
  LinkComparison links = at(2);
  run(links, 20, {{1, 700ms}, {3, 1ms}, {4, 400ms}, {5, 400ms}});
  EXPECT_FALSE(links.offersToLead());
}

TEST_F(ComparedLinks, FollowerOffersNothingWhenItLosesSomeRounds) {
  LinkComparison links = at(2);
  for (int i = 0; i < 30; ++i) {
    run(links, 1, {{3, 1ms}, {4, i % 5 == 0 ? 900ms : 1ms}});
    EXPECT_FALSE(links.offersToLead()) << i;
  }
}

TEST_F(ComparedLinks, FollowerWaitsLongerAfterARetransmissionOfItsOwn) {
  LinkComparison links = at(2);
  run(links, 3, {{3, 1ms}, {4, 1ms}});
  run(links, 1, {{3, 1ms}, {4, 205ms}});
  run(links, 15, {{3, 1ms}, {4, 1ms}});
  EXPECT_FALSE(links.offersToLead());
  run(links, 10, {{3, 1ms}, {4, 1ms}});
  EXPECT_TRUE(links.offersToLead());
}

TEST_F(ComparedLinks, LeaderPassesOnceEveryRoundReachesAMajority) {
  LinkComparison links = at(1);
  run(links, 8, {{2, 1ms}, {2, 2ms}, {9, 1ms}});
  EXPECT_TRUE(links.leaderFails()) << "neither a duplicate nor another node counts";
  run(links, 8, {{2, 500ms}, {3, 500ms}});
  EXPECT_TRUE(links.leaderPasses());
  EXPECT_FALSE(links.leaderFails());
}

TEST_F(ComparedLinks, LeaderFailsWhenItsLinksTakeTurnsInLosingRounds) {
  LinkComparison links = at(1);
  for (int i = 0; i < 4; ++i) {
    run(links, 1, {{2, 1ms}, {3, 1ms}});
    run(links, 1, {{4, 1ms}, {5, 1ms}});
    EXPECT_FALSE(links.leaderPasses());
  }
  EXPECT_TRUE(links.leaderFails());
}

TEST_F(ComparedLinks, PauseOfTheProcessIsNoEvidence) {
  LinkComparison links = at(1);
  run(links, 1, {});
  now_ += 1h;
  run(links, 1, {});
  EXPECT_FALSE(links.leaderFails());
}

}  // namespace
}  // namespace clusterkit
