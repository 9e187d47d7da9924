// Helpers for the tests that change the plugins of a data directory.
#pragma once

#include <Poco/JSON/Parser.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>
#include <string>
#include <vector>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {

// Returns the durable storage plugins that the tests switch to and back from. The product's own plugins are
// discovered automatically.
inline std::vector<std::string> otherStores() {
  std::vector<std::string> stores{"twin", "loose"};
#ifdef CLUSTERKIT_HAS_ROCKSDB
  stores.emplace_back("rocksdb");
#endif
  return stores;
}

inline std::string nameOfOtherStore(const testing::TestParamInfo<std::string>& info) { return info.param; }

// Returns settings with which a store has a snapshot, and log entries before and after it.
inline Settings withOtherPlugins() {
  return {{"plugins.path", CLUSTERKIT_OTHER_PLUGINS},
          {"consensus.snapshot_entries", "20"},
          {"consensus.trailing_entries", "5"}};
}

inline Poco::JSON::Object::Ptr objectIn(const std::string& text) {
  return Poco::JSON::Parser().parse(text.substr(0, text.find('\n'))).extract<Poco::JSON::Object::Ptr>();
}

// UsedDirectory has one stopped node that has been a cluster with some keys.
class UsedDirectory : public testing::Test {
 protected:
  static constexpr int kValues = 30;

  void use(const Settings& settings = {}) {
    for (const auto& [key, value] : settings) node_.set(key, value);
    node_.start();
    for (int i = 0; i < kValues; ++i)
      ASSERT_TRUE(eventually([&] { return node_.put("k" + std::to_string(i), "v").status == 200; }));
    ASSERT_EQ(node_.stop(), 0);
  }
  // Starts the node with this store, and stops it again.
  void expectValuesWith(const std::string& store) {
    node_.set("plugins.store", store);
    node_.start();
    ASSERT_TRUE(eventually([&] { return node_.ready() || !node_.running(); }));
    ASSERT_TRUE(node_.running());
    EXPECT_EQ(node_.value("k0"), "v");
    EXPECT_EQ(node_.value("k" + std::to_string(kValues - 1)), "v");
    ASSERT_EQ(node_.stop(), 0);
    EXPECT_EQ(recorded("store"), store);
  }
  // Starts the node, expects it to exit with `exitCode`, and returns its error message.
  std::string refusedStart(int exitCode) {
    node_.start();
    EXPECT_EQ(node_.process().waitExit(60s), exitCode);
    const std::string log = node_.log();
    const std::size_t at = log.rfind("clusterkitd: ");
    return at == std::string::npos ? log : log.substr(at, log.find('\n', at) - at);
  }

  // Runs a CLI command with --json and the node's current configuration.
  Finished tool(std::vector<std::string> words) const {
    node_.writeConfig();
    words.insert(words.begin(), {cliPath(), "--json"});
    words.insert(words.end(), {"--config", (cluster_.folder() / "node-1.ini").string()});
    return runToEnd(words, 60s);
  }
  std::string inspected(const std::string& field) const {
    const Finished done = tool({"store", "inspect"});
    return done.exitCode == 0 ? objectIn(done.output)->get(field).toString() : done.output;
  }
  std::string recorded(const std::string& field) const {
    return objectIn(readFile(node_.dataDir() / "folder.json"))->get(field).toString();
  }
  // Returns the directories below the data directory that contain a file with this name.
  std::set<std::string> directoriesWith(const std::string& name) const {
    std::set<std::string> found;
    for (const auto& file : std::filesystem::recursive_directory_iterator(node_.dataDir()))
      if (file.path().filename() == name)
        found.insert(file.path().parent_path().lexically_relative(node_.dataDir()).string());
    return found;
  }

  TestCluster cluster_{withOtherPlugins()};
  TestNode& node_ = cluster_.add();
};

}  // namespace clusterkit::test
