// Commands of clients who write together wait a moment for each other, and become one batch.
#include "batching/group_commit.hpp"

#include <gtest/gtest.h>

#include "support/leader_of_three.hpp"

namespace clusterkit::raft::test {
namespace {

constexpr Duration groupPatience = 1ms;
constexpr MonotonicTime firstAsked{1s};

TEST(GroupCommit, FewWritersNeverWaitForEachOther) {
  GroupCommit group;
  EXPECT_FALSE(group.holdsBack(firstAsked, 1, 0, groupPatience));
  EXPECT_FALSE(group.holdsBack(firstAsked, 1, GroupCommit::kLeastCompany - 2, groupPatience));
}

TEST(GroupCommit, WaitsForNearlyAllWhoWroteTogetherBefore) {
  GroupCommit group;
  EXPECT_TRUE(group.holdsBack(firstAsked, 8, 8, groupPatience));
  EXPECT_TRUE(group.holdsBack(firstAsked + 300us, 13, 0, groupPatience));
  EXPECT_EQ(group.due(), firstAsked + groupPatience) << "the first one's time counts";
  EXPECT_FALSE(group.holdsBack(firstAsked + 400us, 14, 0, groupPatience));
}

TEST(GroupCommit, ManyAreEnoughEvenWhenMoreWriteTogether) {
  GroupCommit group;
  EXPECT_TRUE(group.holdsBack(firstAsked, GroupCommit::kEnough - 1, 50, groupPatience));
  EXPECT_FALSE(group.holdsBack(firstAsked, GroupCommit::kEnough, 50, groupPatience));
}

TEST(GroupCommit, VeryManyWritersFormTwoGroups) {
  GroupCommit group;
  EXPECT_TRUE(group.holdsBack(firstAsked, 100, 156, groupPatience));
  EXPECT_FALSE(group.holdsBack(firstAsked, 128, 128, groupPatience));
}

TEST(GroupCommit, TheWaitGrowsWithTheWritersUpToABound) {
  GroupCommit some, thousands;
  EXPECT_TRUE(some.holdsBack(firstAsked, 1, 35, groupPatience));
  EXPECT_EQ(some.due(), firstAsked + 3 * groupPatience);
  EXPECT_TRUE(thousands.holdsBack(firstAsked, 1, 5000, groupPatience));
  EXPECT_EQ(thousands.due(), firstAsked + 5 * groupPatience);
}

TEST(GroupCommit, WhoDidNotComeInTimeIsNotWaitedForAgain) {
  GroupCommit group;
  EXPECT_TRUE(group.holdsBack(firstAsked, 2, 8, groupPatience));
  EXPECT_FALSE(group.holdsBack(firstAsked + groupPatience, 2, 0, groupPatience));
  group.leaves(2, 0);
  EXPECT_FALSE(group.due());
  EXPECT_FALSE(group.holdsBack(firstAsked + 5ms, 1, 0, groupPatience));
}

TEST(GroupCommit, WithoutPatienceNothingWaits) {
  GroupCommit group;
  EXPECT_FALSE(group.holdsBack(firstAsked, 1, 15, 0ms));
}

// A leader with eight commands under way, and two that wait for them to come back.
class GroupingLeader : public testing::Test {
 protected:
  static Options options() {
    Options options = testOptions();
    options.groupCommitPatience = groupPatience;
    return options;
  }
  void SetUp() override {
    propose(1, 8);  // 4 to 11
    ASSERT_EQ(leader.status().lastIndex, at(11));
    propose(9, 2);
    ASSERT_EQ(leader.status().lastIndex, at(11)) << "they wait";
    leader.forget();
  }
  void propose(std::uint64_t handle, std::size_t count) {
    leader.step(Propose{std::vector<Bytes>(count, bytes("w")), Handle{handle}});
  }

  LeaderOfThree leader{options()};
};

TEST_F(GroupingLeader, SendsAllThatHaveComeBackAsOneAppend) {
  leader.receive(B, term(2), AppendAccepted{at(11)});
  leader.forget();
  for (std::uint64_t handle = 11; handle < 18; ++handle) propose(handle, 1);
  const auto appends = leader.all<AppendRequest>(B);
  ASSERT_EQ(appends.size(), 1u);
  EXPECT_EQ(appends.front().entries.size(), 9u);
}

TEST_F(GroupingLeader, AppendsThemWhenNobodyElseCameInTime) {
  EXPECT_EQ(leader.raft().nextDeadline(), leader.now() + groupPatience);
  leader.wait(groupPatience);
  ASSERT_TRUE(leader.newest<AppendRequest>(B));
  EXPECT_EQ(leader.newest<AppendRequest>(B)->entries.size(), 2u);
}

// They are in no log, so whoever proposed them may do so again elsewhere.
TEST_F(GroupingLeader, ThatLeadsNoMoreSaysThatTheyAreNotDone) {
  leader.receive(B, term(3), Heartbeat{});
  for (const Handle waiting : {Handle{9}, Handle{10}})
    EXPECT_EQ(leader.outcome(waiting), OutcomeCode::NotLeader);
  EXPECT_EQ(leader.status().lastIndex, at(11));
}

TEST_F(GroupingLeader, TakesThemAlongWhenItHandsLeadershipOver) {
  leader.step(TransferLeadership{B, Handle{20}});
  EXPECT_EQ(leader.status().lastIndex, at(13));
  for (const Handle waiting : {Handle{9}, Handle{10}}) EXPECT_FALSE(leader.outcome(waiting));
}

}  // namespace
}  // namespace clusterkit::raft::test
