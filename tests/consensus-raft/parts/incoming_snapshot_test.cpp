#include "parts/incoming_snapshot.hpp"

#include <gtest/gtest.h>

#include "parts/values.hpp"

namespace clusterkit::raft::test::parts {
namespace {

struct IncomingSnapshotTest : testing::Test {
  // The first half of snapshot 5 is being written.
  void SetUp() override { ASSERT_TRUE(receive(5, 0)); }
  bool receive(std::uint64_t index, std::uint64_t offset, Term sentIn = term(1)) {
    return incoming.receive({metaAt(index), offset, bytes("ab")}, sentIn, ready);
  }

  const ReceptionId first{1};
  IncomingSnapshot incoming;
  Ready ready;
};

TEST_F(IncomingSnapshotTest, WritesEachChunkOnceAndCommitsAfterTheLast) {
  EXPECT_TRUE(receive(5, 0));
  incoming.noteWritten({first, 2});
  EXPECT_FALSE(receive(5, 0));
  incoming.commitIfComplete(ready);
  EXPECT_TRUE(receive(5, 2));
  incoming.noteWritten({first, 4});
  EXPECT_TRUE(incoming.replacesLog());
  incoming.commitIfComplete(ready);
  ASSERT_EQ(ready.snapshotSteps.size(), 4u);
  EXPECT_TRUE(std::holds_alternative<CommitSnapshot>(ready.snapshotSteps.back()));
  EXPECT_EQ(incoming.noteStored({first}).value_or(SnapshotMeta{}).index, at(5));
  EXPECT_FALSE(incoming.isActive());
}

TEST_F(IncomingSnapshotTest, OnlyANewLeaderReplacesAReceptionWithAnOlderSnapshot) {
  receive(4, 0);
  EXPECT_EQ(incoming.meta().index, at(5));
  receive(4, 0, term(2));
  EXPECT_EQ(incoming.meta().index, at(4));
  EXPECT_FALSE(incoming.noteWritten({first, 2}));
  EXPECT_FALSE(incoming.noteFailed({first}));
}

TEST_F(IncomingSnapshotTest, OvertakenSnapshotIsAbortedOnceNoWriteIsInFlight) {
  incoming.abortIfOvertaken(at(5), ready);
  EXPECT_TRUE(incoming.noteWritten({first, 2}));
  incoming.abortIfOvertaken(at(4), ready);
  EXPECT_TRUE(incoming.isActive());
  incoming.abortIfOvertaken(at(5), ready);
  EXPECT_TRUE(std::holds_alternative<AbortSnapshot>(ready.snapshotSteps.back()));
  EXPECT_EQ(incoming.written(), 0u);
}

TEST_F(IncomingSnapshotTest, FailureKeepsTheWrittenSizeOnlyIfTheBytesWereWrong) {
  incoming.noteWritten({first, 4});
  EXPECT_TRUE(incoming.noteFailed({first, SnapshotFault::Content}));
  EXPECT_EQ(incoming.written(), 4u);
  EXPECT_TRUE(incoming.noteFailed({first, SnapshotFault::Store}));
  EXPECT_EQ(incoming.written(), 0u);
}

}  // namespace
}  // namespace clusterkit::raft::test::parts
