// Followers that a majority does not need get the entries of a single busy client in batches.
#include "batching/spare_batching.hpp"

#include <gtest/gtest.h>

#include "support/leader_of_three.hpp"

namespace clusterkit::raft::test {
namespace {

// One client has written in a loop. B has always acknowledged first, and C lacks the last two entries.
class LeaderWithASpare : public testing::Test {
 protected:
  static constexpr Duration kPatience = 4ms;

  static Options options() {
    Options options = testOptions();
    options.commitNewsPatience = 3ms;
    options.sparePatience = kPatience;
    return options;
  }
  void SetUp() override {
    leader.wait(kPatience);
    for (int i = 0; i < 2 * SpareBatching::kMinSeries; ++i) {
      write();
      if (entriesFor(C) == 0) break;
      acknowledge(C);
    }
    ASSERT_GE(proposed, std::uint64_t{SpareBatching::kMinSeries});
    write();
    ASSERT_EQ(entriesFor(B), 1u);
    ASSERT_EQ(entriesFor(C), 0u);
    ASSERT_EQ(leader.status().commitIndex, leader.status().lastIndex);
  }
  void propose() { leader.step(Propose{{bytes("w")}, Handle{++proposed}}); }
  void acknowledge(MemberId from) {
    leader.receive(from, term(2), AppendAccepted{leader.status().lastIndex});
  }
  void write() {
    leader.forget();
    propose();
    acknowledge(B);
  }
  std::size_t entriesFor(MemberId to) {
    std::size_t count = 0;
    for (const AppendRequest& append : leader.all<AppendRequest>(to)) count += append.entries.size();
    return count;
  }

  LeaderOfThree leader{options()};
  std::uint64_t proposed = 0;
};

TEST_F(LeaderWithASpare, SendsTheLastEntriesAndTheirCommitInOneAppend) {
  leader.wait(kPatience);
  ASSERT_EQ(leader.all<AppendRequest>(C).size(), 1u);
  EXPECT_EQ(entriesFor(C), 2u);
  EXPECT_EQ(leader.newest<AppendRequest>(C)->commit, leader.status().lastIndex);
}

TEST_F(LeaderWithASpare, DelaysOnlyOneWriteWhenTheOtherFollowerFreezes) {
  propose();
  EXPECT_EQ(leader.raft().nextDeadline(), leader.now() + kPatience);
  leader.wait(kPatience);
  ASSERT_EQ(entriesFor(C), 3u);
  for (int i = 0; i < 2 * SpareBatching::kMinSeries; ++i) {
    acknowledge(C);
    ASSERT_EQ(leader.status().commitIndex, leader.status().lastIndex);
    leader.forget();
    propose();
    ASSERT_EQ(entriesFor(C), 1u);
  }
}

TEST_F(LeaderWithASpare, ServesEverybodyAtOnceWhenASecondClientWrites) {
  propose();
  propose();
  EXPECT_EQ(entriesFor(C), 4u);
}

TEST_F(LeaderWithASpare, ServesEverybodyAtOnceWhenAFollowerReads) {
  leader.receive(C, term(2), ReadIndexRequest{RequestId{1}});
  leader.receive(B, term(2), HeartbeatReply{RoundId{1}, leader.status().lastIndex});
  EXPECT_EQ(entriesFor(C), 2u);
  write();
  EXPECT_EQ(entriesFor(C), 1u);
}

TEST_F(LeaderWithASpare, SendsAChangeOfMembersAtOnce) {
  leader.step(ChangeMembers{RemoveMember{B}, Handle{1000}});
  EXPECT_EQ(entriesFor(C), 3u);
}

TEST_F(LeaderWithASpare, SendsTheWholeLogToItsSuccessorAtOnce) {
  leader.step(TransferLeadership{C, Handle{1000}});
  EXPECT_EQ(entriesFor(C), 2u);
}

}  // namespace
}  // namespace clusterkit::raft::test
