// A running cluster begins to encrypt what its nodes say to each other.
#include <gtest/gtest.h>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;

Settings withKeyIn(const std::filesystem::path& dataDir) {
  return {{"transport.key_file", (dataDir / "transport.key").string()}, {"transport.plain_peers", "true"}};
}

void takeUpKey(TestNode& node) {
  for (const auto& [key, value] : withKeyIn(node.dataDir())) node.set(key, value);
  if (node.running()) node.stop();
  node.start();
  ASSERT_TRUE(eventually([&] { return node.ready(); })) << node.log();
}

bool takesOnlyKeys(const TestNode& node) {
  return node.log().find("transport_plain_closed") != std::string::npos;
}

TEST(TransportKeys, AreTakenUpNodeByNodeWhileOneIsDown) {
  TestCluster cluster;
  cluster.startThree();
  TestNode& away = cluster.node(3);
  away.kill9();
  takeUpKey(cluster.node(1));
  takeUpKey(cluster.node(2));
  ASSERT_TRUE(eventually([&] { return cluster.node(2).put("greeting", "hello").status == 200; }));
  EXPECT_FALSE(takesOnlyKeys(cluster.node(1)));

  away.start();
  ASSERT_TRUE(eventually([&] { return away.value("greeting") == "hello"; })) << away.log();
  takeUpKey(away);
  for (std::size_t i = 1; i <= 3; ++i) {
    const TestNode& node = cluster.node(i);
    EXPECT_TRUE(eventually([&] { return takesOnlyKeys(node); })) << node.log();
    EXPECT_TRUE(eventually([&] { return node.value("greeting") == "hello"; })) << node.log();
  }
  TestNode& fresh = cluster.add();
  takeUpKey(fresh);
  EXPECT_TRUE(eventually([&] { return fresh.value("greeting") == "hello"; })) << fresh.log();
  EXPECT_EQ(fresh.log().find("transport_plain_open"), std::string::npos);
}

}  // namespace
}  // namespace clusterkit::test
