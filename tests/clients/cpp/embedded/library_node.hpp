// The fixture for tests of an embedded node.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <clusterkit/node.hpp>

#include "support/http.hpp"
#include "support/process.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::test {

// Returns a field of /v1/status, or 0 if it is missing.
inline std::uint64_t statusNumber(std::uint16_t httpPort, std::string name) {
  const std::string body = httpGet(httpPort, "/v1/status").body;
  name = '"' + name + "\":";
  const std::size_t at = body.find(name);
  return at == std::string::npos ? 0 : std::stoull(body.substr(at + name.size()));
}

inline std::uint16_t httpPortOf(const Node& node) {
  const std::string address = node.httpAddress();
  return static_cast<std::uint16_t>(std::stoi(address.substr(address.rfind(':') + 1)));
}

class LibraryNode : public testing::Test {
 protected:
  NodeOptions options() const {
    NodeOptions out{.nodeId = "inside", .httpListen = "127.0.0.1:0"};
    out.pluginPath = {CLUSTERKIT_PLUGINS};
    out.settings = {{"node.data_dir", (directory_.path() / "data").string()},
                    {"log.level", "error"},
                    {"plugins.store", "memory"},
                    {"plugins.transport", "inproc"}};
    return out;
  }
  // On real sockets and files, so that several make a cluster.
  NodeOptions real(const std::string& id, std::uint16_t httpPort) const {
    NodeOptions out{.nodeId = id, .httpListen = "127.0.0.1:" + std::to_string(httpPort)};
    out.pluginPath = {CLUSTERKIT_PLUGINS};
    out.settings = {{"node.data_dir", (directory_.path() / id).string()},
                    {"log.level", "error"},
                    {"cluster.partition_count", "8"},
                    {"cluster.replication_factor", "2"},
                    {"transport.listen", "127.0.0.1:" + std::to_string(freePort())}};
    return out;
  }
  // Both ports of this node are picked by the kernel.
  NodeOptions joining(const std::string& id, const Node& seed) const {
    NodeOptions out = real(id, 0);
    out.settings.erase("transport.listen");
    out.settings["cluster.seeds"] = seed.httpAddress();
    return out;
  }
  static bool startAll(std::initializer_list<Node*> nodes) {
    for (Node* node : nodes) {
      node->start();
      if (!node->waitReady(std::chrono::minutes(1))) return false;
    }
    return true;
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

  TempDir directory_;
};

}  // namespace clusterkit::test
