// Which time commands are stamped with when the clocks of the members differ.
#include "cluster/replication/cluster_clock.hpp"

#include <gtest/gtest.h>

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

class Clocks : public testing::Test {
 protected:
  static constexpr MemberId kFirst{1}, kSecond{2}, kThird{3}, kFourth{4};

  Now now() const { return {MonotonicTime(passed_ + 5s), day_ + passed_ + ownError_}; }
  // How far a stamp of this node would be from the right time.
  Duration errorOfStamp() { return clock_.issueTimestamp(now()) - (day_ + passed_); }
  void responds(MemberId member, Duration error) {
    clock_.asked(member, ++question_, now().steady);
    clock_.answered(member, question_, day_ + passed_ + error, now());
  }
  void others(std::vector<MemberId> members) { clock_.setOthers(members); }

  ClusterClock clock_;
  WallTime day_{std::chrono::hours(500'000)};
  Duration passed_{}, ownError_{};
  std::uint64_t question_ = 0;
};

TEST_F(Clocks, ANodeAloneStampsByItsOwnClock) {
  ownError_ = 2h;
  EXPECT_EQ(errorOfStamp(), 2h);
}

TEST_F(Clocks, ALeaderWithAWrongClockStampsByThoseOfTheOthers) {
  others({kSecond, kThird});
  responds(kSecond, 0s);
  responds(kThird, 10ms);
  for (const Duration error : {Duration(2h), Duration(-2h), Duration(1500ms)}) {
    ownError_ = error;
    EXPECT_LE(std::chrono::abs(errorOfStamp()), 1s);
    EXPECT_NEAR(std::chrono::duration<double>(clock_.ahead(now())).count(),
                std::chrono::duration<double>(error).count(), 0.1);
  }
  ownError_ = 900ms;
  EXPECT_EQ(errorOfStamp(), 900ms) << "what is tolerated stays";
}

TEST_F(Clocks, AnotherMemberWithAWrongClockMovesNothingAndIsNamed) {
  others({kSecond, kThird});
  responds(kSecond, 3h);
  responds(kThird, 0s);
  EXPECT_EQ(errorOfStamp(), 0s);
  const auto wrong = clock_.wrongClocks(now());
  ASSERT_EQ(wrong.size(), 1U);
  EXPECT_EQ(wrong[0].first, kSecond);
  EXPECT_EQ(std::chrono::round<std::chrono::hours>(wrong[0].second), 3h);
}

TEST_F(Clocks, BeforeTheOthersHaveRespondedAStampMovesNothing) {
  others({kSecond, kThird});
  EXPECT_FALSE(clock_.isKnown());
  EXPECT_EQ(clock_.issueTimestamp(now()), WallTime());
  responds(kSecond, 1h);
  EXPECT_FALSE(clock_.isKnown()) << "of two clocks that differ, which one is right?";
  clock_.trustOwn(now());
  EXPECT_EQ(errorOfStamp(), 0s);
}

TEST_F(Clocks, OnceMostClocksAgreeNobodyWaitsForTheRest) {
  others({kSecond, kThird, kFourth});
  responds(kSecond, 0s);
  EXPECT_FALSE(clock_.isKnown()) << "two of four are not most";
  responds(kThird, 200ms);
  EXPECT_TRUE(clock_.isKnown());
  EXPECT_EQ(errorOfStamp(), 0s);
}

TEST_F(Clocks, OfTwoNodesNoneWaitsForTheOtherClock) {
  others({kSecond});
  EXPECT_TRUE(clock_.isKnown());
  EXPECT_EQ(errorOfStamp(), 0s);
}

TEST_F(Clocks, TheNextLeaderGoesOnWithTheTimeOfTheLast) {
  others({kSecond, kThird});
  ownError_ = 2h;
  clock_.heard(day_ + passed_, now());
  passed_ += 5s;
  EXPECT_LE(errorOfStamp(), 1s);
  responds(kSecond, 0s);  // the last leader is gone, and does not answer
  EXPECT_LE(errorOfStamp(), 1s);
}

TEST_F(Clocks, OfTwoNodesTheOneThatGoesOnAsBeforeIsRight) {
  others({kSecond});
  clock_.heard(day_ + passed_, now());
  ownError_ = 2h;
  responds(kSecond, 0s);
  EXPECT_LE(errorOfStamp(), 1s);
}

// A machine that slept, or whose clock was wrong and is right now, while the other node is away.
TEST_F(Clocks, WithoutAWordOfAnyOtherItsOwnCountsInTheEnd) {
  others({kSecond});
  clock_.heard(day_ + passed_ - 1h, now());
  EXPECT_EQ(std::chrono::round<std::chrono::hours>(errorOfStamp()), -1h);
  passed_ += 11s;
  EXPECT_EQ(errorOfStamp(), 0s);
}

TEST_F(Clocks, AClockThatMostHaveSetAnewCounts) {
  others({kSecond, kThird, kFourth});
  for (const MemberId member : {kSecond, kThird, kFourth}) responds(member, 0s);
  EXPECT_EQ(errorOfStamp(), 0s);
  ownError_ = 1h;
  for (const MemberId member : {kSecond, kThird}) responds(member, 1h);
  EXPECT_EQ(errorOfStamp(), 1h);
}

TEST_F(Clocks, AbsentMembersDoNotKeepAWrongTimeForGood) {
  others({kSecond, kThird, kFourth, MemberId(5)});
  clock_.heard(day_ + passed_ + 1h, now());
  responds(kSecond, 0s);
  EXPECT_EQ(errorOfStamp(), 1h);
  passed_ += 11s;
  responds(kSecond, 0s);
  EXPECT_EQ(errorOfStamp(), 0s);
}

TEST_F(Clocks, AResponseToAnEarlierRequestSaysNothing) {
  others({kSecond, kThird});
  clock_.asked(kSecond, 7, now().steady);
  clock_.asked(kSecond, 8, now().steady);
  clock_.answered(kSecond, 7, day_, now());
  clock_.answered(kThird, 8, day_, now());
  EXPECT_FALSE(clock_.isKnown());
}

}  // namespace
}  // namespace clusterkit
