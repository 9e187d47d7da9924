// Tests duplicates and moves: a second cluster, a copied data directory, and nodes at changed addresses.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <atomic>
#include <csignal>

#include "e2e/support/test_cluster.hpp"
#include "support/answering_server.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;

TEST(Strangers, AFounderThatLostItsDirectoryIsNoSecondClusterInSilence) {
  TestCluster cluster;
  cluster.startThree();
  TestNode& founder = cluster.node(1);
  founder.kill9();
  founder.loseData();
  founder.start();  // it has no seeds, so it founds again
  ASSERT_TRUE(eventually([&] {
    return founder.get("/ready").body.find("cluster of its own") != std::string::npos;
  })) << founder.log();
  EXPECT_EQ(founder.get("/ready").status, 503);
  EXPECT_THAT(founder.get("/v1/status").body, HasSubstr("name that address in cluster.seeds"));
  EXPECT_TRUE(eventually([&] { return founder.log().find("error stranger") != std::string::npos; }));
  const HttpAnswer grants = founder.send({"POST", "/v1/groups/g/workers/w", R"({"run":"1","partitions":1})"});
  EXPECT_THAT(grants.body, HasSubstr("wrong_cluster"));
  EXPECT_FALSE(grants.headers.contains("x-clusterkit-cluster"));
  for (const std::size_t other : {2u, 3u}) {
    TestNode& node = cluster.node(other);
    ASSERT_TRUE(eventually(
        [&] { return node.get("/ready").body.find("belongs to another cluster") != std::string::npos; }));
    EXPECT_TRUE(node.ready()) << "it serves, and says so";
    EXPECT_THAT(node.get("/v1/status").body, HasSubstr(R"("warnings":[")"));
    EXPECT_TRUE(eventually([&] { return node.log().find("warn stranger") != std::string::npos; }));
  }
  // As it was told.
  founder.stop();
  founder.set("cluster.seeds", cluster.node(2).address());
  founder.loseData();
  founder.start();
  EXPECT_TRUE(eventually([&] { return founder.ready() && cluster.allActive(3); }));
  EXPECT_TRUE(
      eventually([&] { return cluster.node(2).get("/ready").body.find("warnings") == std::string::npos; }));
}

TEST(Strangers, ANodeWithoutSeedsRejoinsOnlyAClusterThatListsIt) {
  TestCluster cluster;
  cluster.startThree();
  ASSERT_TRUE(eventually([&] { return cluster.allVote(3); }));
  const std::string others = cluster.node(2).address() + "," + cluster.node(3).address();
  TestNode& founder = cluster.node(1);
  ASSERT_EQ(founder.send({"PUT", "/v1/kv/checkpoint", "4711"}).status, 200);
  founder.kill9();
  founder.loseData();
  founder.set("cluster.rejoin", others);
  cluster.node(2).process().freeze();
  cluster.node(3).process().freeze();
  founder.start();
  EXPECT_TRUE(
      eventually([&] { return founder.log().find("cluster.rejoin does not respond") != std::string::npos; }));
  cluster.node(2).process().signal(SIGCONT);
  cluster.node(3).process().signal(SIGCONT);
  EXPECT_TRUE(eventually([&] { return founder.value("checkpoint") == "4711"; })) << founder.log();

  TestCluster separate;
  TestNode& namesake = separate.add();
  namesake.set("cluster.rejoin", others);
  namesake.start();
  ASSERT_TRUE(eventually([&] { return namesake.ready(); })) << namesake.log();
  EXPECT_EQ(namesake.get("/v1/kv/checkpoint").status, 404);
}

TEST(Strangers, ANodeWithoutSeedsWaitsForANodeThatRefusesItButNotForAnotherProgram) {
  std::atomic<bool> isNode = true;
  const AnsweringServer peer([&isNode](const std::string&) {
    const std::string body =
        isNode ? R"({"error":{"code":"overloaded","message":"busy","outcome":"n/a"}})" : "busy";
    return "HTTP/1.1 503 Busy\r\nContent-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body;
  });
  TestCluster cluster;
  TestNode& node = cluster.add({{"cluster.rejoin", peer.address()}});
  node.start();
  ASSERT_TRUE(eventually([&] { return node.log().find("waits_for_cluster") != std::string::npos; }));
  EXPECT_FALSE(node.ready());
  isNode = false;
  EXPECT_TRUE(eventually([&] { return node.ready(); })) << node.log();
}

TEST(Strangers, ACopyOfADataDirectoryTakesNobodysPlace) {
  TestCluster cluster;
  cluster.startThree();
  TestNode& original = cluster.node(3);
  TestNode& copy = cluster.addCopyOf(original);
  ASSERT_EQ(cluster.node(1).put("after", "copying").status, 200);
  copy.start();
  ASSERT_TRUE(eventually([&] { return copy.get("/ready").body.find("is a copy") != std::string::npos; }))
      << copy.log();
  EXPECT_TRUE(eventually(
      [&] { return original.get("/ready").body.find("a copy of this node's") != std::string::npos; }));
  EXPECT_TRUE(original.ready());
  // Also when the original is away, and after a restart.
  original.kill9();
  copy.stop();
  copy.start();
  ASSERT_TRUE(eventually([&] { return copy.get("/ready").body.find("is a copy") != std::string::npos; }));
  original.start();
  EXPECT_TRUE(eventually([&] { return original.ready() && cluster.allVote(3); }));
  EXPECT_EQ(original.value("after"), "copying");
}

// Both would lead a cluster of one, under the same id.
TEST(Strangers, ACopyOfAClusterOfOneDoesNotBecomeASecondOne) {
  TestCluster cluster;
  TestNode& original = cluster.addStarted();
  ASSERT_TRUE(eventually([&] { return original.ready(); }));
  TestNode& copy = cluster.addCopyOf(original);
  copy.unset("cluster.seeds");
  copy.start();
  ASSERT_TRUE(eventually([&] { return copy.get("/ready").body.find("is a copy") != std::string::npos; }))
      << copy.log();
  EXPECT_NE(copy.put("k", "v").status, 200);
  EXPECT_EQ(original.put("k", "v").status, 200);
}

TEST(Strangers, AnOlderCopyIsNotTakenForTheNodeThatHasRunSince) {
  TestCluster cluster;
  cluster.startThree();
  TestNode& original = cluster.node(3);
  original.stop();
  TestNode& copy = cluster.addCopyOf(original);
  original.start();
  ASSERT_TRUE(eventually([&] { return original.ready() && cluster.allActive(3); }));
  original.kill9();
  copy.start();
  ASSERT_TRUE(
      eventually([&] { return cluster.node(1).log().find("is an older copy") != std::string::npos; }));
  EXPECT_FALSE(copy.ready());
  original.start();
  EXPECT_TRUE(eventually([&] { return original.ready() && cluster.allVote(3); }));
}

TEST(Strangers, BothSidesReportASeedOfAnotherCluster) {
  TestCluster cluster, other;
  TestNode& node = cluster.addStarted({{"cluster.name", "mine"}});
  TestNode& seed = other.addStarted({{"cluster.name", "theirs"}});
  ASSERT_TRUE(eventually([&] { return node.ready() && seed.ready(); }));
  node.stop();
  node.set("cluster.seeds", seed.address());
  node.start();
  EXPECT_TRUE(eventually([&] {
    return node.get("/ready").body.find("the seed " + seed.address() +
                                        " belongs to another cluster, 'theirs'") != std::string::npos;
  })) << node.log();
  EXPECT_TRUE(eventually(
      [&] { return seed.get("/ready").body.find("another cluster, 'mine'") != std::string::npos; }));
  EXPECT_FALSE(node.ready());
  EXPECT_TRUE(seed.ready()) << "it has no seeds, and so is meant to be alone";
  EXPECT_NE(seed.get("/ready").body.find("these nodes started separate clusters"), std::string::npos);
  EXPECT_EQ(node.get("/v1/check").body.find("no seed of"), std::string::npos);
}

// As when a package has started a node on each machine before they got their common file.
TEST(Strangers, SingleNodesWithTheSameSeedsRefuseClientsUntilOnlyOneHasData) {
  TestCluster first, second, third;
  const std::array nodes{&first.addStarted({{"node.id", "a"}}), &second.addStarted({{"node.id", "b"}}),
                         &third.addStarted({{"node.id", "c"}})};
  const std::string seeds = nodes[0]->address() + "," + nodes[1]->address() + "," + nodes[2]->address();
  for (TestNode* node : nodes) {
    ASSERT_TRUE(eventually([&] { return node->put("first", node->address()).status == 200; }));
    node->stop();
    node->set("cluster.seeds", seeds);
    node->start();
  }
  const auto refuses = [](TestNode& node) {
    return node.get("/ready").body.find("move their data directories aside") != std::string::npos;
  };
  for (TestNode* node : nodes) {
    ASSERT_TRUE(eventually([&] { return refuses(*node); })) << node->log();
    EXPECT_THAT(node->put("key", "value").body, HasSubstr("wrong_cluster"));
    EXPECT_THAT(node->send({"POST", "/v1/sessions", "{}"}).body, HasSubstr("wrong_cluster"));
    for (const char* owners : {"/v1/lookup?key=a", "/v1/map"})
      EXPECT_THAT(node->get(owners).body, HasSubstr("wrong_cluster")) << "each would be the primary";
    EXPECT_THAT(node->get("/v1/services/web").body, HasSubstr("wrong_cluster")) << "it would look empty";
  }
  for (TestNode* node : {nodes[0], nodes[2]}) node->stop();
  EXPECT_TRUE(refuses(*nodes[1])) << "a silent seed may still have holders";
  for (TestNode* node : {nodes[0], nodes[2]}) {
    node->loseData();
    node->start();
  }
  for (TestNode* node : nodes)
    EXPECT_TRUE(eventually([&] { return node->ready() && node->value("first") == nodes[1]->address(); }))
        << node->log();
}

// As after DHCP, or in new containers.
TEST(Strangers, AllNodesComeBackAtNewAddresses) {
  TestCluster cluster;
  cluster.startThree();
  ASSERT_EQ(cluster.node(1).put("k", "v").status, 200);
  for (int round = 0; round < 3; ++round) {
    std::string seeds;
    for (std::size_t i = 1; i <= 3; ++i) {
      cluster.node(i).kill9();
      cluster.node(i).moveAway();
      seeds += (i > 1 ? "," : "") + cluster.node(i).address();
    }
    for (std::size_t i = 1; i <= 3; ++i) {
      cluster.node(i).set("cluster.seeds", seeds);
      cluster.node(i).start();
    }
    ASSERT_TRUE(eventually(
        [&] {
          return cluster.node(1).ready() && cluster.node(2).ready() && cluster.node(3).ready() &&
                 cluster.allActive(3);
        },
        30s));
  }
  EXPECT_EQ(cluster.node(2).value("k"), "v");
}

}  // namespace
}  // namespace clusterkit::test
