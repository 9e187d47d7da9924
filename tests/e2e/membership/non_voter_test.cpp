// Real nodes with node.voter = false join, are reloaded, and refuse to bootstrap a cluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;

class ApplicationHost : public testing::Test {
 protected:
  void SetUp() override {
    if (consensusUnderTest() != "raft") GTEST_SKIP() << "no node votes";
  }
  static Finished cli(const TestNode& node, std::vector<std::string> words) {
    words.insert(words.begin(), {cliPath(), "--address", node.address()});
    return runToEnd(words);
  }
  static bool votersBecome(const TestNode& node, const std::set<std::string>& expected) {
    return eventually([&] {
      std::set<std::string> voters;
      if (const auto list = node.json("/v1/status")->getArray("voters"))
        for (const auto& id : *list) voters.insert(id.toString());
      return voters == expected;
    });
  }
  static void reload(TestNode& node, const std::string& voter) {
    node.set("node.voter", voter);
    node.writeConfig();
    const Finished reloaded = cli(node, {"reload"});
    EXPECT_EQ(reloaded.exitCode, 0) << reloaded.output;
  }

  const Settings host_{{"node.voter", "false"}};
  TestCluster cluster_;
};

TEST_F(ApplicationHost, LetsTheServersBootstrapWhenItIsTheFirstSeed) {
  std::vector<TestNode*> nodes;
  std::string seeds;
  for (int i = 0; i < 5; ++i) seeds += (i > 0 ? ", " : "") + nodes.emplace_back(&cluster_.add())->address();
  std::ranges::sort(nodes, {}, &TestNode::address);
  for (TestNode* node : nodes) {
    node->set("cluster.seeds", seeds);
    if (node == nodes[0] || node == nodes[1]) node->set("node.voter", "false");
    node->start();
  }
  ASSERT_TRUE(eventually([&] { return cluster_.allActive(5); }));
  EXPECT_THAT(nodes[2]->log(), HasSubstr("new cluster"));
  EXPECT_TRUE(votersBecome(*nodes[2], {nodes[2]->id(), nodes[3]->id(), nodes[4]->id()}));
  EXPECT_THAT(nodes[0]->get("/v1/nodes/" + nodes[0]->id()).body,
              HasSubstr(R"("role":"learner","voter":false)"));
  EXPECT_THAT(nodes[2]->send({"POST", "/v1/nodes/" + nodes[4]->id() + "/drain?dry_run=true", ""}).body,
              HasSubstr(R"("nodes_that_may_fail":0)"));
}

TEST_F(ApplicationHost, RefusesToBootstrapButRestartsAsTheOnlyVoter) {
  TestNode& node = cluster_.addStarted(host_);
  ASSERT_EQ(node.process().waitExit(std::chrono::seconds(20)), 2);
  EXPECT_THAT(node.log(), HasSubstr("put a node that may vote into cluster.seeds"));
  EXPECT_EQ(node.checkConfig().exitCode, 2);

  node.set("node.voter", "true");
  node.start();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  EXPECT_EQ(node.stop(), 0);
  node.set("node.voter", "false");
  EXPECT_EQ(node.checkConfig().exitCode, 0);
  node.start();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  EXPECT_THAT(cli(node, {"check"}).output, HasSubstr("can spare it: add a node that may vote"));
  EXPECT_TRUE(votersBecome(cluster_.addStarted(), {"node-2"}));
}

TEST_F(ApplicationHost, GivesUpItsVoteAfterAReloadOnceAServerCanTakeIt) {
  cluster_.startThree();
  ASSERT_TRUE(votersBecome(cluster_.node(1), {"node-1", "node-2", "node-3"}));
  reload(cluster_.node(1), "false");
  Finished check{};
  EXPECT_TRUE(eventually([&] { return (check = cli(cluster_.node(2), {"check"})).exitCode == 0; }))
      << check.output;
  EXPECT_THAT(check.output, HasSubstr("node-1 has node.voter = false, but keeps its vote"));
  EXPECT_TRUE(votersBecome(cluster_.addStarted(), {"node-2", "node-3", "node-4"}));
}

}  // namespace
}  // namespace clusterkit::test
