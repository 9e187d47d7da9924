// Own snapshots and cutting the log behind them: scenarios 60, 63 and 72.
#include <gtest/gtest.h>

#include "support/sim_cluster.hpp"
#include "support/solo_node.hpp"

namespace clusterkit::raft::test {
namespace {

Options everyTenEntries() {
  Options options = testOptions();
  options.snapshotEntries = 10;
  return options;
}

// A follower of B in term 3 that has applied everything up to `last`.
SoloNode followerAt(std::uint64_t last) {
  return SoloNode(stateOf(A, abc, std::vector<std::uint64_t>(last - 1, 3), {term(3), {}, at(last)}),
                  SoloNode::Disk::Instant, everyTenEntries());
}

void commitOne(SoloNode& node) {
  const std::uint64_t last = node.status().lastIndex.value;
  node.receive(B, term(3), AppendRequest{at(last), term(3), entries(last + 1, {3}), at(last + 1)});
}

TEST(Compaction, S060_LogIsCutOnlyBelowAStateThatIsOnDisk) {
  SoloNode node = followerAt(10);
  ASSERT_TRUE(node.snapshotAsked().has_value());
  SnapshotMeta meta = *node.snapshotAsked();
  EXPECT_EQ(meta.index, at(10));
  for (int i = 0; i < 20; ++i) commitOne(node);
  EXPECT_EQ(node.status().appliedIndex, at(30));
  EXPECT_EQ(node.status().firstIndex, at(1)) << "applied in memory only: a crash needs the whole log";
  node.step(SnapshotWritten{meta});
  EXPECT_EQ(node.status().firstIndex, at(11)) << "down to what the disk has, not to what is applied";
}

TEST(Compaction, S063_NewestSnapshotByIndexIsKeptAndTheOneBeforeUntilItIsWritten) {
  SoloNode node = followerAt(10);
  const SnapshotMeta first = *node.snapshotAsked();
  node.step(SnapshotWritten{first});
  for (int i = 0; i < 10; ++i) commitOne(node);
  const SnapshotMeta second = *node.snapshotAsked();
  ASSERT_EQ(second.index, at(20));
  EXPECT_EQ(node.status().snapshotIndex, at(10)) << "the second is not on disk yet";
  EXPECT_EQ(node.status().firstIndex, at(11)) << "so the log goes back to the first";
  node.step(SnapshotWritten{second});
  EXPECT_EQ(node.status().snapshotIndex, at(20));
  node.step(SnapshotWritten{first});
  EXPECT_EQ(node.status().snapshotIndex, at(20)) << "an older one never replaces a newer one";
  EXPECT_EQ(node.status().firstIndex, at(21));
}

TEST(Compaction, S063_RestartGoesOnFromTheNewestSnapshot) {
  SimCluster cluster(63, {A, B, C}, everyTenEntries());
  const MemberId leader = cluster.awaitLeader();
  for (int i = 0; i < 25; ++i) ASSERT_TRUE(cluster.commitSomething());
  cluster.expectConverged();
  const LogIndex newest = cluster.node(leader).status().snapshotIndex;
  ASSERT_GE(newest, at(20));
  for (MemberId id : cluster.members()) cluster.crash(id);
  for (MemberId id : cluster.members()) cluster.restart(id);
  EXPECT_EQ(cluster.node(leader).status().snapshotIndex, newest);
  for (int i = 0; i < 15; ++i) ASSERT_TRUE(cluster.commitSomething());
  cluster.expectConverged();
  for (MemberId id : cluster.members()) EXPECT_GT(cluster.node(id).status().snapshotIndex, newest);
}

TEST(Compaction, S072_SnapshotBesideAnUncommittedChangeHoldsTheConfigurationBeforeIt) {
  SoloNode node = followerAt(9);
  const Entry change{at(11), term(3), shared(configurationOf({A, B, C, D}))};
  std::vector<Entry> list = entries(10, {3});
  list.push_back(change);
  node.receive(B, term(3), AppendRequest{at(9), term(3), list, at(10)});
  ASSERT_EQ(node.status().configurationIndex, at(11));
  ASSERT_TRUE(node.snapshotAsked().has_value());
  EXPECT_EQ(node.snapshotAsked()->index, at(10));
  EXPECT_EQ(node.snapshotAsked()->configurationIndex, at(1));
  EXPECT_EQ(*node.snapshotAsked()->configuration, abc);
  node.step(SnapshotWritten{*node.snapshotAsked()});
  ASSERT_EQ(node.status().firstIndex, at(11));
  EXPECT_EQ(node.status().configurationIndex, at(11)) << "still in force";
  node.receive(C, term(4), AppendRequest{at(10), term(3), entries(11, {4}), at(10)});
  EXPECT_EQ(node.raft().configuration(), abc) << "the change was cut off, the one before is in force again";
  EXPECT_EQ(node.status().configurationIndex, at(1));
}

// Writes the snapshot that was asked for, with this size. Returns after how many entries the next one is asked for.
std::uint64_t entriesAfterSnapshotOf(SoloNode& node, std::uint64_t mebibytes) {
  SnapshotMeta meta = *node.snapshotAsked();
  meta.totalSize = mebibytes << 20;
  node.step(SnapshotWritten{meta});
  for (int i = 0; i < 1000 && node.snapshotAsked()->index == meta.index; ++i) commitOne(node);
  return node.snapshotAsked()->index.value - meta.index.value;
}

TEST(Compaction, ALargeStateIsWrittenLessOftenAndLeastWhileItGrows) {
  SoloNode node = followerAt(10);
  EXPECT_EQ(entriesAfterSnapshotOf(node, 1), 10U);
  EXPECT_EQ(entriesAfterSnapshotOf(node, 64), 30U);
  EXPECT_EQ(entriesAfterSnapshotOf(node, 64), 10U) << "it has stopped growing";
  EXPECT_EQ(entriesAfterSnapshotOf(node, 640), 370U);
  EXPECT_EQ(entriesAfterSnapshotOf(node, 640), 100U);
  EXPECT_EQ(entriesAfterSnapshotOf(node, 0), 10U) << "a host that tells no size";
}

TEST(Compaction, TheLogBetweenTwoSnapshotsOfTheLargestStateCanBeKeptForAFollower) {
  SnapshotSchedule schedule;
  schedule.resume(std::uint64_t{16} << 30);
  EXPECT_LT(schedule.limits(Options{}).bytes, Options{}.maxLogBytes / 2);
}

// Each snapshot takes as long to send as the next one takes to come: without the entries between them it
// would be sent one after the other, for ever.
TEST(Compaction, AFollowerThatIsBeingSentASnapshotFindsTheEntriesBehindItAlsoWhenBytesAskForTheNext) {
  Options options = testOptions();
  options.snapshotBytes = 1000;
  options.trailingEntries = 2;
  SoloNode node(stateOf(A, configurationOf({A, B, C}), {}, {term(1), {}, {}}), SoloNode::Disk::Instant,
                options);
  node.lead({B});
  std::uint64_t call = 0;
  const auto writeUntilSnapshot = [&] {
    const LogIndex last = node.status().snapshotIndex;
    while (node.status().snapshotIndex == last) {
      node.step(Propose{{bytes(std::string(100, 'x'))}, Handle{++call}});
      node.receive(B, term(2), AppendAccepted{node.status().lastIndex});
      if (const auto asked = node.snapshotAsked(); asked && asked->index > last)
        node.step(SnapshotWritten{*asked});
      if (call > 1000) break;
    }
    return node.status().snapshotIndex;
  };
  const LogIndex first = writeUntilSnapshot();
  node.receive(C, term(2), AppendRejected{previous(next(first)), at(0), term(0), at(0), false});
  node.wait(50ms);
  ASSERT_TRUE(node.raft().progressOf(C)->snapshot.has_value());
  const LogIndex sent = node.raft().progressOf(C)->snapshot->meta.index;
  ASSERT_GT(writeUntilSnapshot(), sent);
  EXPECT_LE(node.status().firstIndex, next(sent));
  node.receive(C, term(2), SnapshotReply{sent, term(2), SnapshotProgress::UpToDate, 0, sent});
  ASSERT_FALSE(node.raft().progressOf(C)->snapshot.has_value());
  ASSERT_TRUE(node.newest<AppendRequest>(C).has_value());
  EXPECT_EQ(node.newest<AppendRequest>(C)->prevIndex, sent);
  writeUntilSnapshot();
  EXPECT_LE(node.status().firstIndex, next(sent))
      << "also while it loads the snapshot, and takes the entries";
}

}  // namespace
}  // namespace clusterkit::raft::test
