#include "parts/hard_state_tracker.hpp"

#include <gtest/gtest.h>

#include "parts/values.hpp"

namespace clusterkit::raft::test::parts {
namespace {

struct HardStateTrackerTest : testing::Test {
  void reply() { hard.sendWhenDurable({theCluster, A, B, hard.term(), {}, VoteReply{}}, disk, ready); }
  BatchNumber submit() {
    const BatchNumber batch = disk.nextBatch();
    written = hard.write(at(1), batch, t0 + 50ms);
    disk.submit(at(1));
    return batch;
  }
  void complete(BatchNumber batch) {
    disk.complete(batch);
    hard.releaseHeld(disk, ready);
  }

  HardStateTracker hard{inTerm(1)};
  HardState written;
  Durability disk{at(1)};
  Ready ready;
};

TEST_F(HardStateTrackerTest, RefusesASecondVoteAndATermThatDoesNotRise) {
  hard.voteFor(B);
  hard.voteFor(B);
  EXPECT_THROW(hard.voteFor(C), InvariantBroken);
  EXPECT_THROW(hard.adoptTerm(term(1)), InvariantBroken);
  hard.adoptTerm(term(2));
  EXPECT_FALSE(hard.votedFor());
}

TEST_F(HardStateTrackerTest, HoldsALimitedNumberOfMessagesUntilTheVoteIsDurable) {
  const BatchNumber earlier = submit();
  hard.voteFor(B);
  for (std::size_t i = 0; i <= HardStateTracker::kMaxHeldMessages; ++i) reply();
  const BatchNumber vote = submit();
  EXPECT_EQ(written, (HardState{term(1), B, at(1)}));
  complete(earlier);
  EXPECT_TRUE(ready.messages.empty());
  complete(vote);
  EXPECT_EQ(ready.messages.size(), HardStateTracker::kMaxHeldMessages);
}

TEST_F(HardStateTrackerTest, DropsHeldMessagesOfAnOlderTerm) {
  hard.voteFor(B);
  reply();
  hard.adoptTerm(term(2));
  complete(submit());
  EXPECT_TRUE(ready.messages.empty());
}

TEST_F(HardStateTrackerTest, CommitIndexIsWrittenAtIntervalsAndDelaysNoMessage) {
  submit();
  reply();
  EXPECT_EQ(ready.messages.size(), 1u);
  EXPECT_FALSE(hard.isCommitDue(t0 + 49ms, at(2)));
  EXPECT_FALSE(hard.isCommitDue(t0 + 50ms, at(1)));
  EXPECT_TRUE(hard.isCommitDue(t0 + 50ms, at(2)));
}

}  // namespace
}  // namespace clusterkit::raft::test::parts
