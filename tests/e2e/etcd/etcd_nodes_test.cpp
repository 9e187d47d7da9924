// Nodes die, are copied or are cut off, while etcd serves.
#include <algorithm>

#include "e2e/etcd/on_etcd.hpp"
#include "torture/own_network.hpp"

namespace clusterkit::test {
namespace {

using EtcdNodes = OnEtcd;

TEST_F(EtcdNodes, OneOfThreeSurvivesWritesAndTakesAllPartitions) {
  cluster_.startThree();
  const std::string large(1u << 20, 'x');
  ASSERT_TRUE(writes(cluster_.follower(), "large", large));
  Finished check{};
  EXPECT_TRUE(eventually([&] { return (check = command(node(1), {"check"})).exitCode == 0; }))
      << check.output;
  EXPECT_THAT(check.output, HasSubstr("etcd serves 3 of 3 nodes"));
  EXPECT_THAT(check.output, testing::Not(HasSubstr("vote")));

  TestNode& survivor = cluster_.follower();
  for (TestNode* other : cluster_.running())
    if (other != &survivor) other->kill9();
  EXPECT_TRUE(writes(survivor, "key", "alone"));
  EXPECT_TRUE(survivor.value("large") == large);
  EXPECT_TRUE(eventually([&] {
    const auto owners = survivor.owners();
    return !owners.empty() && std::ranges::all_of(owners, [&](const auto& partition) {
      return partition.second[0] == survivor.id();
    });
  }));

  for (std::size_t number = 1; number <= 3; ++number)
    if (!node(number).running()) node(number).start();
  for (TestNode* any : cluster_.running())
    EXPECT_TRUE(eventually([&] { return any->value("key") == "alone"; }));
}

TEST_F(EtcdNodes, ALeaderThatStopsHandsOverWithoutWaitingForItsLease) {
  for (int i = 0; i < 2; ++i) cluster_.addStarted({{"consensus.lease", "300s"}});
  ASSERT_TRUE(eventually([&] { return node(1).ready() && node(2).ready() && cluster_.allActive(2); }));
  EXPECT_EQ(cluster_.leader().stop(), 0);
  EXPECT_TRUE(writes(*cluster_.running().at(0), "key", "handed over"));
}

TEST_F(EtcdNodes, ALateNodeGetsASnapshotAndOldKeysAreDeleted) {
  TestNode& first = cluster_.addStarted({{"consensus.snapshot_entries", "20"}});
  ASSERT_TRUE(writes(first, "key", "first"));
  const std::string keys = keysInEtcd();
  const std::size_t log = keys.find("/log/");
  ASSERT_NE(log, std::string::npos) << keys;
  const std::string oldest = keys.substr(log, keys.find('\n', log) - log);
  EXPECT_TRUE(eventually([&] {
    for (int i = 0; i < 20; ++i) first.put("filler", std::string(2000, 'x'));
    return keysInEtcd().find(oldest) == std::string::npos;
  }));
  TestNode& late = cluster_.addStarted();
  EXPECT_TRUE(eventually([&] { return late.ready() && late.value("key") == "first"; }));
}

TEST_F(EtcdNodes, ACopyOfADataDirectoryNeverLeads) {
  TestNode& original = startOne();
  EXPECT_EQ(original.stop(), 0);
  TestNode& copy = cluster_.addCopyOf(original);
  copy.unset("cluster.seeds");
  original.moveAway();  // so that only etcd can tell the copy of it
  original.set("consensus.lease", "60s");
  original.start();
  ASSERT_TRUE(writes(original, "other", "moved"));
  copy.start();
  EXPECT_TRUE(shows(copy, "duplicate")) << copy.get("/v1/status").body;
  EXPECT_THAT(engine(copy, "message"), HasSubstr("copy"));
  EXPECT_NE(copy.put("key", "of the copy").status, 200);
  EXPECT_TRUE(writes(original, "other", "of the original"));
  EXPECT_EQ(original.value("key"), "first");
}

// Unlike a folder of Raft it holds no promise, and the log in etcd brings it up to date.
TEST_F(EtcdNodes, AnOlderCopyOfADirectoryCanTakeThePlaceOfANodeThatIsGone) {
  TestNode& original = startOne();
  EXPECT_EQ(original.stop(), 0);
  TestNode& copy = cluster_.addCopyOf(original);
  copy.unset("cluster.seeds");
  original.start();
  ASSERT_TRUE(writes(original, "key", "after the copy"));
  original.kill9();
  copy.start();
  ASSERT_TRUE(writes(copy, "other", "of the copy"));
  EXPECT_EQ(copy.value("key"), "after the copy");
}

TEST(EtcdPartition, ALeaderThatReachesEtcdButNoNodeResigns) {
  OwnNetwork network(4);
  if (!network.works()) GTEST_SKIP() << OwnNetwork::kNeeds;
  const EtcdServers etcd({.members = {{network.host(4).address, network.host(4).launcher}}});
  TestCluster cluster(etcd.nodeSettings({{"consensus.lease", "2s"}}));
  for (std::size_t number = 1; number <= 3; ++number)
    cluster.add({}, Format::ini, network.host(number)).start();
  ASSERT_TRUE(eventually([&] { return cluster.node(1).ready() && cluster.allActive(3); }));

  const TestNode& old = cluster.leader();
  const std::size_t cutOff = old.id() == "node-1" ? 1 : old.id() == "node-2" ? 2 : 3;
  const TestNode &second = cluster.node(cutOff % 3 + 1), &third = cluster.node((cutOff + 1) % 3 + 1);
  for (std::size_t other = 1; other <= 3; ++other) {
    if (other == cutOff) continue;
    network.cut(cutOff, other);
    network.cut(other, cutOff);
  }
  EXPECT_TRUE(eventually([&] { return second.put("key", "new").status == 200; }));
  EXPECT_NE(second.leader(), old.id());
  EXPECT_TRUE(eventually([&] { return second.status(old.id()) == "down"; }));
  EXPECT_EQ(second.status(third.id()), "active");

  network.mend();
  EXPECT_TRUE(
      eventually([&] { return old.put("other", "back").status == 200 && old.value("key") == "new"; }));
}

}  // namespace
}  // namespace clusterkit::test
