#include "parts/local_snapshots.hpp"

#include <gtest/gtest.h>

#include "parts/values.hpp"

namespace clusterkit::raft::test::parts {
namespace {

struct LocalSnapshotsTest : testing::Test {
  bool takes(std::uint64_t applied, MonotonicTime now = t0) {
    ready.clear();
    snapshots.takeIfDue(now, log, history, at(applied), durable, ready);
    return ready.takeSnapshot.has_value();
  }

  LocalSnapshots snapshots{Options{.electionTimeout = timeout, .snapshotEntries = 3, .trailingEntries = 1}};
  Log log = logWith({1, 1, 1, 1, 1, 1});
  LogIndex durable = at(6);
  ConfigurationHistory history;
  Ready ready;
};

TEST_F(LocalSnapshotsTest, TakesOneAtATimeAndOnlyOfDurableEntries) {
  durable = at(2);
  EXPECT_FALSE(takes(2));
  EXPECT_FALSE(takes(3));
  EXPECT_TRUE(snapshots.awaitsDisk());
  durable = at(6);
  EXPECT_TRUE(takes(3));
  EXPECT_FALSE(snapshots.awaitsDisk());
  EXPECT_FALSE(takes(6));
}

TEST_F(LocalSnapshotsTest, RetriesAtOnceAfterAWithdrawalAndLaterAfterAFailure) {
  EXPECT_TRUE(takes(3));
  snapshots.withdraw(ready);
  EXPECT_FALSE(ready.takeSnapshot);
  EXPECT_TRUE(takes(3));
  snapshots.noteNotWritten(t0);
  EXPECT_FALSE(takes(3, t0 + 9 * timeout));
  EXPECT_TRUE(takes(3, t0 + 10 * timeout));
}

TEST_F(LocalSnapshotsTest, KeepsTheEntriesThatAFollowerNeedsAfterItsSnapshotUntilItIsAbsent) {
  Followers followers = followersAt(2);
  followers[B].hadSnapshot = true;
  EXPECT_EQ(snapshots.noteWritten(t0, metaAt(5), log, history, followers), at(2));
  EXPECT_EQ(snapshots.noteWritten(t0 + 10 * timeout, metaAt(6), log, history, followers), at(5));
}

TEST_F(LocalSnapshotsTest, OwnSnapshotDoesNotReplaceANewerOneFromTheLeader) {
  snapshots.adopt(metaAt(5));
  EXPECT_FALSE(snapshots.noteWritten(t0, metaAt(3), log, history, {}));
  EXPECT_EQ(snapshots.newest().index, at(5));
}

TEST_F(LocalSnapshotsTest, DoubtCausesAnEarlySnapshotOnceInTenTimeouts) {
  snapshots.adopt(metaAt(3));
  EXPECT_FALSE(snapshots.doubt(t0, at(2)));
  EXPECT_TRUE(snapshots.doubt(t0, at(3)));
  EXPECT_TRUE(takes(4));
  snapshots.noteWritten(t0, metaAt(4), log, history, {});
  EXPECT_FALSE(snapshots.doubt(t0 + 9 * timeout, at(4)));
  EXPECT_TRUE(snapshots.doubt(t0 + 10 * timeout, at(4)));
}

TEST_F(LocalSnapshotsTest, LargeLogAtRestIsCompactedWithoutTrailingEntries) {
  snapshots.adopt(metaAt(6));
  log.append({at(7), term(1), bytes(std::string(9u << 20, 'x'))});
  durable = at(7);
  EXPECT_FALSE(snapshots.shedLog(t0, log, at(7), followersAt(6)));
  EXPECT_FALSE(takes(7));
  snapshots.shedLog(t0, log, at(7), followersAt(7));
  EXPECT_TRUE(takes(7));
  EXPECT_EQ(snapshots.noteWritten(t0, metaAt(7), log, history, {}), at(7));
}

}  // namespace
}  // namespace clusterkit::raft::test::parts
