// An operator asks a real cluster whether all is well, and changes its settings while it runs.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;

Finished command(const std::string& address, std::vector<std::string> words) {
  words.insert(words.begin(), {cliPath(), "--address", address});
  return runToEnd(words);
}

TEST(Check, SaysWhatIsWrongAndWhatHelps) {
  TestCluster cluster(Settings{{"consensus.election_timeout", "1s"}});  // The leader must stay.
  cluster.startThree();
  TestNode& leader = cluster.leader();
  Finished well{};
  EXPECT_TRUE(eventually([&] { return (well = command(leader.address(), {"check"})).exitCode == 0; }))
      << well.output;
  EXPECT_THAT(well.output, HasSubstr("ok  nodes       3 of 3 answer\n"));
  EXPECT_THAT(well.output, HasSubstr("ok  leader      " + leader.id()));

  ASSERT_EQ(leader.send({"PUT", "/v1/services/kv/kv", R"({"checks":[{"ttl":"1h"}]})"}).status, 200);
  ASSERT_EQ(command(leader.address(), {"rebalance", "settings", "follow=kv"}).exitCode, 0);
  EXPECT_THAT(command(leader.address(), {"check"}).output,
              HasSubstr("service kv, which partitions follow, fails at " + leader.id()));

  TestNode& dead = cluster.follower();
  dead.kill9();
  Finished ill{};
  EXPECT_TRUE(eventually([&] {
    ill = command(leader.address(), {"check"});
    return ill.output.find("      " + dead.id() + " is down: read its log and restart it") !=
           std::string::npos;
  })) << ill.output;
  EXPECT_EQ(ill.exitCode, 1);
  EXPECT_EQ(command(dead.address(), {"check"}).exitCode, 2);
}

TEST(ClusterSettings, ChangeOnAllNodesAndOutliveARestart) {
  TestCluster cluster;
  cluster.startThree();
  const Finished changed =
      command(cluster.follower().address(), {"settings", "replication_factor=2", "max_voters=1"});
  EXPECT_EQ(changed.exitCode, 0) << changed.output;
  EXPECT_TRUE(eventually([&] { return cluster.balanced(3, 2); }));
  TestNode& node = cluster.follower();
  EXPECT_EQ(node.stop(), 0);
  node.start();
  EXPECT_TRUE(eventually([&] {
    return command(node.address(), {"settings"}).output.find("replication_factor  2\n") != std::string::npos;
  }));
}

}  // namespace
}  // namespace clusterkit::test
