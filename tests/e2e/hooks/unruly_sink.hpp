// Nodes with the sink of unruly_sink.c, under the name "x".
#pragma once

#include <filesystem>
#include <fstream>
#include <string>

#include "e2e/support/hooked_cluster.hpp"

namespace clusterkit::test {

class UnrulySink : public testing::Test {
 protected:
  UnrulySink() {
    for (const auto& file : std::filesystem::directory_iterator(CLUSTERKIT_UNRULY_SINKS))
      trustedCopy(file, plugins());
  }

  std::filesystem::path plugins() const { return cluster_.folder() / "plugins"; }
  TestNode& add(const Settings& settings) {
    return cluster_.add(settings + Settings{{"plugins.path", plugins().string()},
                                            {"sink.x.plugin", "unruly"},
                                            {"sink.x.path", file_.string()},
                                            {"sink.x.events", "value_change"},
                                            {"sink.x.backoff", "10ms"}});
  }
  TestNode& started(const Settings& settings) {
    TestNode& node = add(settings);
    node.start();
    EXPECT_TRUE(eventually([&] { return node.ready() && field(node, "state") == "running"; })) << node.log();
    return node;
  }

  static std::string field(const TestNode& node, const std::string& name) {
    return text(sink(node, "x"), name);
  }
  static bool becomes(const TestNode& node, const std::string& name, const std::string& value) {
    return eventually([&] { return field(node, name) == value; });
  }
  static HttpAnswer order(const TestNode& node, const std::string& what) {
    return node.send({.method = "POST", .target = "/v1/sinks/x/" + what});
  }
  static Finished command(const TestNode& node, const std::string& word) {
    return runToEnd({cliPath(), "--address", node.address(), word});
  }
  static std::string letters(const TestNode& node) {
    return readFile(node.dataDir() / "dead-letters" / "x.jsonl");
  }

  std::string taken() const { return readFile(file_); }
  bool takes(const std::string& line) const {
    return eventually([&] { return taken().find(line) != std::string::npos; });
  }
  // Lets the held delivery of the key "held-KEY" continue like that of KEY.
  void release(const std::string& key) const { std::ofstream(file_.string() + "." + key).put('\n'); }

  TestCluster cluster_{Settings{{"health.threshold", "8"}}};
  const std::filesystem::path file_ = cluster_.folder() / "taken";
};

}  // namespace clusterkit::test
