// Nodes on one real member of etcd.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "e2e/support/test_cluster.hpp"
#include "support/etcd_servers.hpp"

namespace clusterkit::test {

using testing::HasSubstr;

class OnEtcd : public testing::Test {
 protected:
  explicit OnEtcd(EtcdServers::Wish wish = {}, Settings more = {})
      : etcd_(std::move(wish)), cluster_(etcd_.nodeSettings(withShortLease(std::move(more)))) {}

  static Settings withShortLease(Settings settings) {
    settings.insert({"consensus.lease", "2s"});
    return settings;
  }

  TestNode& node(std::size_t number) { return cluster_.node(number); }
  TestNode& startOne() {
    TestNode& only = cluster_.addStarted();
    EXPECT_TRUE(writes(only, "key", "first"));
    return only;
  }

  static bool writes(const TestNode& node, const std::string& key, const std::string& value) {
    return eventually([&] { return node.put(key, value).status == 200; });
  }
  static Finished command(const TestNode& node, std::vector<std::string> words) {
    words.insert(words.begin(), {cliPath(), "--address", node.address()});
    return runToEnd(words, 60s);
  }
  static Finished recover(const TestNode& node) {
    return runToEnd({cliPath(), "recover", node.dataDir().string(), "--as-sole-node"}, 60s);
  }

  // Returns a field of the object "engine" in the node's status.
  static std::string engine(const TestNode& node, const std::string& field) {
    const auto found = node.json("/v1/status")->getObject("engine");
    return found.isNull() ? "" : found->optValue<std::string>(field, "");
  }
  static bool shows(const TestNode& node, const std::string& problem) {
    return eventually([&] { return engine(node, "problem") == problem; });
  }
  // Expects that the node accepts no writes, and says why in its status, readiness, metrics and log.
  static void expectStoppedBy(const TestNode& node, const std::string& problem, const std::string& remedy) {
    ASSERT_TRUE(shows(node, problem)) << node.get("/v1/status").body;
    const auto namesBoth = testing::AllOf(HasSubstr("etcd"), HasSubstr(remedy));
    EXPECT_THAT(engine(node, "message"), namesBoth);
    HttpAnswer ready;
    EXPECT_TRUE(eventually([&] { return (ready = node.get("/ready")).status == 503; }));
    EXPECT_THAT(ready.body, namesBoth);
    EXPECT_THAT(node.get("/metrics").body, HasSubstr("problem=\"" + problem + "\""));
    EXPECT_TRUE(eventually([&] { return node.log().find("problem=" + problem) != std::string::npos; }));
    EXPECT_NE(node.put("key", "never").status, 200);
  }

  std::string keysInEtcd() const { return etcd_.control({"get", "--prefix", "--keys-only", "/"}); }

  EtcdServers etcd_;
  TestCluster cluster_;
};

}  // namespace clusterkit::test
