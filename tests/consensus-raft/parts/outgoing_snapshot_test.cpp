#include "parts/outgoing_snapshot.hpp"

#include <gtest/gtest.h>

#include "parts/values.hpp"

namespace clusterkit::raft::test::parts {
namespace {

struct OutgoingSnapshotTest : testing::Test {
  void SetUp() override {
    outgoing.read(t0, ready);
    ASSERT_TRUE(serveRead(t0));
  }
  // Returns true if one chunk was requested, and is now to be sent.
  bool serveRead(MonotonicTime now) {
    const auto reads = std::exchange(ready.snapshotReads, {});
    return reads.size() == 1 &&
           outgoing.noteRead(now, {B, metaAt(reads[0].index.value), reads[0].offset, bytes("ab")}, ready);
  }
  bool sendsAt(MonotonicTime now) {
    outgoing.tick(now, metaAt(9), ready);
    return serveRead(now);
  }

  OutgoingSnapshot outgoing{testOptions(), B, metaAt(5)};
  Ready ready;
};

TEST_F(OutgoingSnapshotTest, IgnoresDuplicateResponsesAndRefusesAnOffsetBeyondTheEnd) {
  outgoing.notePartial(t0, 2, ready);
  EXPECT_TRUE(serveRead(t0));
  EXPECT_TRUE(outgoing.notePartial(t0, 2, ready));
  EXPECT_TRUE(outgoing.notePartial(t0, 0, ready));
  EXPECT_FALSE(outgoing.notePartial(t0, 5, ready));
  EXPECT_TRUE(ready.snapshotReads.empty());
  EXPECT_EQ(outgoing.offset, 2u);
}

TEST_F(OutgoingSnapshotTest, RepeatsAChunkWithABackoffThatAReconnectionEnds) {
  EXPECT_TRUE(sendsAt(t0 + timeout));
  EXPECT_FALSE(sendsAt(t0 + 2 * timeout));
  EXPECT_TRUE(sendsAt(t0 + 3 * timeout));
  outgoing.noteReconnected(t0 + 3 * timeout, ready);
  EXPECT_TRUE(serveRead(t0 + 3 * timeout));
  EXPECT_TRUE(sendsAt(t0 + 4 * timeout));
  EXPECT_EQ(outgoing.meta.index, at(5));
}

TEST_F(OutgoingSnapshotTest, SwitchesToTheNewestSnapshotAfterAFailure) {
  EXPECT_FALSE(outgoing.noteFailed(t0, 2));
  EXPECT_TRUE(outgoing.noteFailed(t0, 4));
  EXPECT_TRUE(sendsAt(t0 + timeout));
  EXPECT_EQ(outgoing.meta.index, at(9));
}

}  // namespace
}  // namespace clusterkit::raft::test::parts
