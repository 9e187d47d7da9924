// One line of configuration swaps a backend; nothing is built.
#include <gtest/gtest.h>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

std::string pluginInUse(TestNode& node, const std::string& kind) {
  const std::string body = node.get("/v1/plugins").body;
  return body.find("\"" + kind + "\"") != std::string::npos ? body : "";
}

TEST(Swap, ThreeNodesRunOnMemoryStoresByOneLine) {
  TestCluster cluster(Settings{{"plugins.store", "memory"}});
  cluster.startThree();
  EXPECT_EQ(cluster.node(2).put("k", "v").status, 200);
  EXPECT_EQ(cluster.node(3).value("k"), "v");
  EXPECT_NE(pluginInUse(cluster.node(1), "memory"), "");
}

TEST(Swap, ATransportIsSwappedAndSwappedBack) {
  TestCluster cluster;
  TestNode& node = cluster.addStarted();
  ASSERT_TRUE(eventually([&] { return node.put("k", "kept").status == 200; }));
  for (const char* transport : {"inproc", "zmq"}) {
    ASSERT_EQ(node.stop(), 0);
    node.set("plugins.transport", transport);
    if (std::string(transport) == "inproc")
      node.unset("transport.listen");
    else
      node.set("transport.listen", node.transportAddress());
    node.start();
    EXPECT_TRUE(eventually([&] { return node.value("k") == "kept"; })) << transport;
    EXPECT_NE(pluginInUse(node, transport), "");
  }
}

}  // namespace
}  // namespace clusterkit::test
