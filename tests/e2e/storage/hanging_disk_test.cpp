// A disk that hangs must not block the node loop or the HTTP loop, with either of the disk stores.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "e2e/support/faulty_disk.hpp"
#include "e2e/support/hooked_cluster.hpp"

namespace clusterkit::test {
namespace {

std::vector<std::string> diskStores() {
  std::vector<std::string> stores{"sqlite"};
#ifdef CLUSTERKIT_HAS_ROCKSDB
  stores.emplace_back("rocksdb");
#endif
  return stores;
}

// Three nodes that take snapshots often, and whose sink turns every write into a dead letter.
class HangingDisk : public testing::TestWithParam<std::string> {
 protected:
  static constexpr int kWrites = 60;

  void SetUp() override {
    if (!FaultyDisk::works()) GTEST_SKIP() << "nothing can be preloaded beside a sanitizer";
    for (int i = 0; i < 3; ++i) {
      TestNode& node = cluster_.add({{"plugins.store", GetParam()}});
      node.setEnvironment(disks_[node.id()].environment(node.dataDir()));
      node.start();
    }
    ASSERT_TRUE(eventually([&] { return cluster_.allActive(3) && cluster_.allVote(3); }));
    for (const TestNode* node : cluster_.running()) {
      ASSERT_TRUE(eventually([&] { return node->put("started", node->id()).status == 200; }));
      diskOf(*node).watchLoops();
    }
  }

  FaultyDisk& diskOf(const TestNode& node) { return disks_.at(node.id()); }

  static void writeMany(const TestNode& node, const std::string& last) {
    for (int i = 1; i <= kWrites; ++i)
      ASSERT_TRUE(eventually([&] { return node.put("k", i == kWrites ? last : "early").status == 200; }));
  }

  static std::uint64_t indexOf(const TestNode& node, const std::string& name) {
    return node.json("/v1/status")->optValue<std::uint64_t>(name, 0);
  }

  void expectResponsesDuringHang(const TestNode& node) {
    ASSERT_TRUE(eventually([&] { return diskOf(node).reported().find("hung") != std::string::npos; }));
    // The node loop answers the request for the sinks, and the HTTP loop the others.
    EXPECT_TRUE(eventually([&] { return node.get("/v1/sinks").status == 200; }, 20s));
    EXPECT_TRUE(eventually([&] { return node.json("/v1/status")->has("disk"); }, 20s));
    EXPECT_THAT(node.get("/metrics").body, testing::HasSubstr("\nclusterkit_disk_free_bytes "));
  }

  void expectRecovery(const TestNode& node, const std::string& last) {
    diskOf(node).watchLoops();
    EXPECT_TRUE(eventually([&] { return node.value("k") == last; }));
    EXPECT_TRUE(eventually([&] { return node.get("/v1/sinks/failing/dead-letters").status == 200; }));
  }

  std::map<std::string, FaultyDisk> disks_;  // by node
  TestCluster cluster_{{{"plugins.consensus", "raft"},
                        {"consensus.snapshot_entries", "20"},
                        {"consensus.trailing_entries", "5"},
                        {"consensus.max_inflight", "8"},
                        {"sink.failing.plugin", "script"},
                        {"sink.failing.command", "/bin/false"},
                        {"sink.failing.events", "value_change"},
                        {"sink.failing.max_attempts", "1"}}};
};

TEST_P(HangingDisk, BlocksNoLoopOfAFollowerOrALeader) {
  const TestNode& leader = cluster_.leader();
  const TestNode& follower = cluster_.follower();
  diskOf(follower).hang("all");
  ASSERT_NO_FATAL_FAILURE(writeMany(leader, "without the follower"));
  expectResponsesDuringHang(follower);
  // The follower does not collect in memory what it cannot write. So it needs a snapshot afterwards.
  EXPECT_LT(indexOf(follower, "last_index") + kWrites / 2, indexOf(leader, "last_index"));
  expectRecovery(follower, "without the follower");

  diskOf(leader).hang("all");
  ASSERT_NO_FATAL_FAILURE(writeMany(follower, "without the leader"));
  EXPECT_TRUE(eventually([&] { return !follower.leader().empty() && follower.leader() != leader.id(); }));
  expectResponsesDuringHang(leader);
  expectRecovery(leader, "without the leader");

  for (const auto& [id, disk] : disks_)
    EXPECT_THAT(disk.reported(), testing::Not(testing::HasSubstr("on-loop"))) << id;
}

TEST_P(HangingDisk, EndsThePollsOfAFollowerAndIsNamedAtOtherNodes) {
  const TestNode& leader = cluster_.leader();
  const TestNode& follower = cluster_.follower();
  diskOf(follower).hang("sync");
  ASSERT_TRUE(eventually([&] { return leader.put("k", "during the hang").status == 200; }));
  const std::string cause = "the disk of node " + follower.id();
  const HttpRequest poll{.target = "/v1/events?since=1000000&wait=5m"};
  EXPECT_THAT(http(follower.server(), poll, 30s).body, testing::HasSubstr(cause));
  EXPECT_THAT(follower.get("/readyz").body, testing::HasSubstr(cause));
  for (const char* target : {"/v1/check", "/health/detailed"})
    EXPECT_TRUE(eventually([&] { return leader.get(target).body.find(cause) != std::string::npos; }))
        << target;

  expectRecovery(follower, "during the hang");
  EXPECT_TRUE(eventually([&] { return follower.get("/readyz").status == 200; }));
}

INSTANTIATE_TEST_SUITE_P(, HangingDisk, testing::ValuesIn(diskStores()),
                         [](const auto& store) { return store.param; });

}  // namespace
}  // namespace clusterkit::test
