#include <gmock/gmock.h>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

std::string mapsOf(TestNode& node) {
  return readFile("/proc/" + std::to_string(node.process().pid()) + "/maps");
}

TEST(RocksNode, ANodeThatDoesNotChooseItListsItAndDoesNotLoadIt) {
  EXPECT_THAT(runToEnd({daemonPath(), "--list-plugins"}).output, testing::HasSubstr("store.rocksdb"));
  TestCluster cluster;
  TestNode& node = cluster.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  EXPECT_THAT(mapsOf(node), testing::HasSubstr("libsqlite3"));
  EXPECT_THAT(mapsOf(node), testing::Not(testing::HasSubstr("rocksdb")));
}

TEST(RocksNode, KeepsAValueOverAKill) {
  TestCluster cluster(Settings{{"plugins.store", "rocksdb"}});
  TestNode& node = cluster.addStarted();
  ASSERT_TRUE(eventually([&] { return node.put("greeting", "hello").status == 200; }));
  EXPECT_THAT(mapsOf(node), testing::HasSubstr("librocksdb"));
  node.kill9();
  node.start();
  EXPECT_EQ(node.value("greeting"), "hello");
  EXPECT_EQ(node.stop(), 0);
}

}  // namespace
}  // namespace clusterkit::test
