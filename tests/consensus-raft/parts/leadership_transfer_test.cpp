#include "parts/leadership_transfer.hpp"

#include <gtest/gtest.h>

#include "parts/values.hpp"

namespace clusterkit::raft::test::parts {
namespace {

struct LeadershipTransferTest : testing::Test {
  Results resultsWhenLedBy(MemberId leader, const LeadershipTransfer::Request& request) {
    Ready ready;
    transfer.begin(t0, request, 0ms);
    transfer.noteLeader(leader, ready);
    transfer.giveUp(ready);
    return takeResults(ready);
  }

  const LeadershipTransfer::Request toB{B, true, Handle{1}}, toAny{B, false, Handle{1}};
  LeadershipTransfer transfer{testOptions(), A};
  Followers followers = followersAt(4);
};

TEST_F(LeadershipTransferTest, ClientGetsOneOutcomeThatDependsOnTheNextLeader) {
  EXPECT_EQ(resultsWhenLedBy(B, toB), (Results{{1, OutcomeCode::Ok}}));
  EXPECT_EQ(resultsWhenLedBy(C, toB), (Results{{1, OutcomeCode::Timeout}}));
  EXPECT_EQ(resultsWhenLedBy(C, toAny), (Results{{1, OutcomeCode::Ok}}));
  EXPECT_EQ(resultsWhenLedBy(A, toAny), (Results{{1, OutcomeCode::Timeout}}));
  EXPECT_EQ(resultsWhenLedBy(B, {B, false, std::nullopt}), Results{});
  EXPECT_EQ(transfer.deadline(), MonotonicTime::max());
}

TEST_F(LeadershipTransferTest, AsksForOneTimeoutNowWhenTheTargetHasTheWholeLog) {
  transfer.begin(t0, toB, 0ms);
  EXPECT_FALSE(transfer.tryTellTarget(followers, at(5)));
  followers[B].matchIndex = at(5);
  EXPECT_TRUE(transfer.tryTellTarget(followers, at(5)));
  EXPECT_FALSE(transfer.tryTellTarget(followers, at(5)));
}

TEST_F(LeadershipTransferTest, SlowCommitsExtendTheDeadlineUpToTenTimeouts) {
  transfer.begin(t0, toB, 1min);
  EXPECT_EQ(transfer.deadline(), t0 + 10 * timeout);
}

TEST_F(LeadershipTransferTest, IsStuckWhenNoMajorityReceivesTheLastEntryForATimeout) {
  transfer.begin(t0, toB, 0ms);
  EXPECT_FALSE(transfer.isStuck(t0 + timeout - 1ms, abc, followers, at(5)));
  EXPECT_TRUE(transfer.isStuck(t0 + timeout, abc, followers, at(5)));
  followers[C].receivedIndex = at(5);
  EXPECT_FALSE(transfer.isStuck(t0 + timeout, abc, followers, at(5)));
}

TEST_F(LeadershipTransferTest, IsStuckWhenATargetOfTheLeadersChoiceGoesSilent) {
  transfer.begin(t0, toAny, 0ms);
  EXPECT_TRUE(transfer.isStuck(t0 + timeout, abc, followers, at(4)));
}

}  // namespace
}  // namespace clusterkit::raft::test::parts
