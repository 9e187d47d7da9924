// The fixture for tests of an embedded node.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <clusterkit/node.hpp>

#include "support/process.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::test {

class LibraryNode : public testing::Test {
 protected:
  NodeOptions options() const {
    NodeOptions out{.nodeId = "inside", .httpListen = "127.0.0.1:0"};
    out.pluginPath = {CLUSTERKIT_PLUGINS};
    out.settings = {{"node.data_dir", (folder_.path() / "data").string()},
                    {"log.level", "error"},
                    {"plugins.store", "memory"},
                    {"plugins.transport", "inproc"}};
    return out;
  }
  // On real sockets and files, so that several make a cluster.
  NodeOptions real(const std::string& id, std::uint16_t httpPort) const {
    NodeOptions out{.nodeId = id, .httpListen = "127.0.0.1:" + std::to_string(httpPort)};
    out.pluginPath = {CLUSTERKIT_PLUGINS};
    out.settings = {{"node.data_dir", (folder_.path() / id).string()},
                    {"log.level", "error"},
                    {"cluster.partition_count", "8"},
                    {"cluster.replication_factor", "2"},
                    {"transport.listen", "127.0.0.1:" + std::to_string(freePort())}};
    return out;
  }
  template <class Call>
  static std::string errorOf(Call&& call) {
    try {
      call();
    } catch (const NodeError& error) {
      EXPECT_EQ(error.applied(), Applied::No);
      return error.what();
    }
    return "(no error)";
  }
  // What a node that does not run answers, whether before or after.
  static void expectRefusals(Node& node, const std::string& why) {
    EXPECT_EQ(errorOf([&] { node.metrics(); }), why);
    EXPECT_EQ(errorOf([&] { node.waitReady(std::chrono::seconds(1)); }), why);
    EXPECT_EQ(errorOf([&] { node.rebalance(); }), why);
    EXPECT_EQ(errorOf([&] { node.setData("k", "v"); }), why);
    EXPECT_EQ(errorOf([&] { node.getData("k"); }), why);
    EXPECT_EQ(errorOf([&] { node.deleteData("k"); }), why);
    EXPECT_EQ(errorOf([&] { node.setDataIf("k", "v", 0); }), why);
    EXPECT_EQ(errorOf([&] { node.deleteDataIf("k", 1); }), why);
    const NodeHealth health = node.health();
    EXPECT_FALSE(health.ready);
    EXPECT_EQ(health.clusterHealth, "critical");
    EXPECT_THAT(health.reasons, testing::ElementsAre(why));
    EXPECT_EQ(node.myNodeId(), "inside");
  }

  TempDir folder_;
};

}  // namespace clusterkit::test
