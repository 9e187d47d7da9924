#include "parts/read_rounds.hpp"

#include <gtest/gtest.h>

#include "parts/values.hpp"

namespace clusterkit::raft::test::parts {
namespace {

struct ReadRoundsTest : testing::Test {
  bool readAt(std::uint64_t commit) {
    rounds.add(localRead(commit));
    return rounds.tryStart(t0, at(commit), options);
  }
  LogIndex confirmedIndex() {
    const auto round = rounds.takeConfirmed(A, abc, followers);
    return round ? round->index : LogIndex{};
  }

  Options options = testOptions();
  Followers followers = followersAt(1);
  ReadRounds rounds;
};

TEST_F(ReadRoundsTest, ResponseConfirmsItsRoundAndEarlierOnesOnly) {
  for (const std::uint64_t commit : {5, 6, 7}) EXPECT_TRUE(readAt(commit));
  EXPECT_FALSE(confirmedIndex());
  followers[C].ackedRound = RoundId{2};
  EXPECT_EQ(confirmedIndex(), at(5));
  EXPECT_EQ(confirmedIndex(), at(6));
  EXPECT_FALSE(confirmedIndex());
}

TEST_F(ReadRoundsTest, ReadsWaitForTheSpacingOfRounds) {
  options.readRoundSpacing = 1ms;
  EXPECT_TRUE(readAt(1));
  EXPECT_FALSE(readAt(2));
  EXPECT_EQ(rounds.deadline(t0), t0 + 1ms);
  EXPECT_EQ(rounds.takeAll().size(), 2u);
  EXPECT_EQ(rounds.deadline(t0), MonotonicTime::max());
}

TEST_F(ReadRoundsTest, ReadsExpireInRoundsAndWhileTheyWaitForOne) {
  for (std::size_t i = 0; i < ReadRounds::kMaxRounds; ++i) EXPECT_TRUE(readAt(1));
  EXPECT_FALSE(readAt(1));
  EXPECT_TRUE(rounds.takeExpiredInRounds(t0 + 999ms).empty());
  EXPECT_EQ(rounds.takeExpiredWaiting(t0 + 1s).size(), 1u);
  EXPECT_EQ(rounds.takeExpiredInRounds(t0 + 1s).size(), ReadRounds::kMaxRounds);
  EXPECT_EQ(rounds.size(), 0u);
}

TEST_F(ReadRoundsTest, AsksTheQuickestVoterFirstAndAllOthersOnceWhenItIsLate) {
  followers[C].ackedRound = RoundId{1};
  const auto asked = quickestMajority(A, abc, followers);
  ASSERT_EQ(asked.size(), 1u);
  EXPECT_EQ(asked[0].first, C);
  readAt(1);
  EXPECT_FALSE(rounds.tryAskAll(t0 + 9ms));
  EXPECT_TRUE(rounds.tryAskAll(t0 + 10ms));
  EXPECT_FALSE(rounds.tryAskAll(t0 + 1s));
}

}  // namespace
}  // namespace clusterkit::raft::test::parts
