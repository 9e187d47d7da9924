// Disks that stay slow or hang: the cluster keeps serving, and changes its leader only when that helps.
#include <gtest/gtest.h>

#include "support/sim_cluster.hpp"

namespace clusterkit::raft::test {
namespace {

// Proposes at the current leader every 20 ms.
void writeFor(SimCluster& cluster, Duration duration) {
  for (const MonotonicTime end = cluster.now() + duration; cluster.now() < end; cluster.runFor(20ms))
    if (cluster.leader()) cluster.propose(cluster.leader(), "x");
}

MemberId settledLeader(SimCluster& cluster) {
  const MemberId leader = cluster.awaitLeader();
  cluster.expectConverged();
  return leader;
}

TEST(SlowDisk, LeaderServesWritesAndReadsWhileItsDiskHangs) {
  SimCluster cluster(1, {A, B, C});
  const MemberId leader = settledLeader(cluster);
  cluster.node(leader).disk().held = true;
  EXPECT_EQ(cluster.await(cluster.propose(leader, "x"), 50ms), OutcomeCode::Ok);
  EXPECT_EQ(cluster.await(cluster.barrier(leader), 50ms), OutcomeCode::Ok);
}

TEST(SlowDisk, LeaderHandsOverInOneTermWhenAMajorityIsClearlyFaster) {
  for (const Duration sync : {Duration(150ms), Duration(1500ms), Duration(1h)}) {
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
      SimCluster cluster(seed, {A, B, C});
      const MemberId leader = settledLeader(cluster);
      const Term before = cluster.highestTerm();
      cluster.node(leader).disk().delay = sync;
      writeFor(cluster, 2s);
      EXPECT_NE(cluster.leader(), leader) << seed;
      writeFor(cluster, 3s);
      EXPECT_EQ(cluster.highestTerm(), next(before)) << seed;
      EXPECT_TRUE(cluster.commitSomething(50ms)) << seed;
    }
  }
}

TEST(SlowDisk, LeaderStaysWhenAllDisksAreAboutEquallySlow) {
  SimCluster cluster(2, {A, B, C});
  const MemberId leader = settledLeader(cluster);
  const Term before = cluster.highestTerm();
  for (const MemberId id : {A, B, C}) cluster.node(id).disk().delay = id == leader ? 1500ms : 700ms;
  writeFor(cluster, 10s);
  EXPECT_EQ(cluster.highestTerm(), before);
  EXPECT_EQ(cluster.leader(), leader);
}

TEST(SlowDisk, LeaderStaysWhenOnlyAMinorityIsFaster) {
  SimCluster cluster(3, {A, B, C});
  const MemberId leader = settledLeader(cluster);
  const Term before = cluster.highestTerm();
  for (const MemberId id : {leader, cluster.followers().front()}) cluster.node(id).disk().delay = 1500ms;
  writeFor(cluster, 10s);
  EXPECT_EQ(cluster.highestTerm(), before);
}

TEST(SlowDisk, LeaderStaysAfterSingleSlowSyncs) {
  SimCluster cluster(4, {A, B, C});
  const MemberId leader = settledLeader(cluster);
  const Term before = cluster.highestTerm();
  for (int i = 0; i < 5; ++i) {
    cluster.node(leader).disk().delay = 800ms;
    writeFor(cluster, 20ms);
    cluster.node(leader).disk().delay = 1ms;
    writeFor(cluster, 1s);
  }
  EXPECT_EQ(cluster.highestTerm(), before);
}

TEST(SlowDisk, LeaderTakesSnapshotsButNoneAheadOfItsDisk) {
  Options options = testOptions();
  options.snapshotEntries = 10;
  SimCluster cluster(5, {A, B, C}, options);
  SimNode& leader = cluster.node(settledLeader(cluster));
  leader.disk().delay = 80ms;
  writeFor(cluster, 2s);  // SimNode checks each snapshot against the disk.
  EXPECT_GE(leader.snapshotsTaken(), 3) << "although it has nearly always applied more than its disk holds";
}

TEST(SlowDisk, ElectionTakesAtMostThreeTermsWhenAllDisksAreSlow) {
  for (const Duration sync : {Duration(400ms), Duration(700ms), Duration(2s)}) {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      SimCluster cluster(seed, seed % 2 == 0 ? std::vector{A, B, C} : std::vector{A, B, C, D, E});
      const MemberId leader = settledLeader(cluster);
      const Term before = cluster.highestTerm();
      for (const MemberId id : cluster.members()) cluster.node(id).disk().delay = sync;
      cluster.crash(leader);
      ASSERT_TRUE(cluster.awaitLeader(30s)) << seed;
      EXPECT_LE(cluster.highestTerm().value - before.value, 3u) << seed;
    }
  }
}

TEST(SlowDisk, VoteThatArrivesAfterTheTimeoutStillElects) {
  SimCluster cluster(6, {A, B, C});
  cluster.elect(A);
  cluster.expectConverged();
  const Term before = cluster.highestTerm();
  cluster.node(C).disk().delay = 5s;
  cluster.crash(A);
  cluster.elect(B);
  EXPECT_EQ(cluster.highestTerm(), next(before));
}

TEST(SlowDisk, TransferSucceedsWhenAllDisksAreSlow) {
  SimCluster cluster(7, {A, B, C});
  const MemberId leader = settledLeader(cluster);
  for (const MemberId id : {A, B, C}) cluster.node(id).disk().delay = 700ms;
  writeFor(cluster, 2s);
  EXPECT_EQ(cluster.await(cluster.transfer(leader)), OutcomeCode::Ok);
}

}  // namespace
}  // namespace clusterkit::raft::test
