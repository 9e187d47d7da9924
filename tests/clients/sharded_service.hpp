// The fixture of the shard stories: a cluster with one instance of the service "kv" for each node.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "clients/call_journal.hpp"
#include "clients/languages.hpp"
#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {

// Like eventually(), but asks less often, because the conditions of these stories cost the nodes much work.
template <class Condition>
bool inTime(Condition condition) {
  return eventually([&] {
    if (condition()) return true;
    std::this_thread::sleep_for(50ms);
    return false;
  });
}

// This maps each partition to its owners, with the primary first.
using OwnersByPartition = std::map<std::string, std::vector<std::string>>;
// This maps "merge" or "merge partition-7" to "fail", "block" or "hold". README.md explains them.
using CallRules = std::map<std::string, std::string>;

// Nodes are named by their IDs. Requests of the story itself go to node-1, which must keep running.
class Shards : public testing::TestWithParam<Language> {
 protected:
  void TearDown() override;

  // In C++, the program has the node inside. In the other languages, it runs beside a daemon.
  static bool isEmbedded() { return GetParam().name == "cpp"; }
  // Returns the address of the node's service, at which nothing listens.
  static std::string serviceAddress(const std::string& node);

  // Sets what all further nodes have in their configuration.
  void configure(int partitions, int copies, const Settings& more = {});
  // These two return the ID of a new node, which has not started. Only the second declares the service.
  std::string addNodeWithoutService(const Settings& settings = {});
  std::string addNode();
  // Starts the program, and returns its response. The node then runs too, as a daemon or embedded.
  Poco::JSON::Object::Ptr tryToStart(const std::string& node);
  void start(const std::string& node);
  // Starts that many nodes with their programs, and returns the owners once all moves and drops have ended.
  OwnersByPartition startInstances(std::size_t count);

  TestNode& node(const std::string& id) { return cluster_.byId(id); }
  DriverProcess& program(const std::string& node) { return *programs_.at(node); }
  // Replaces the node's rules, also for its running calls.
  void setRules(const std::string& node, const CallRules& rules);

  OwnersByPartition owners() { return node("node-1").owners(); }
  // Returns whether no move is under way, and this many nodes own equal shares.
  bool isAtRest(std::size_t nodes);
  bool hasDroppedAllReleased();
  Finished runCli(std::vector<std::string> arguments);

  // Asks the node's program for a key of the partition. The request "confirm" checks the route that was kept.
  Poco::JSON::Object::Ptr route(const std::string& node, const std::string& partition, bool keep = false);
  // Waits until the programs of these nodes route every partition to `expected`, or fails the test.
  void expectRoutes(const std::vector<std::string>& nodes, const OwnersByPartition& expected);

  // Returns the calls that have begun since startInstances() returned, or all if it was not used.
  RecordedCalls calls(const CallFilter& filter = {}) const;
  std::filesystem::path journal() const { return cluster_.folder() / "journal"; }

 private:
  std::filesystem::path rulesFile(const std::string& node) const {
    return cluster_.folder() / (node + ".rules");
  }
  std::string keyOf(const std::string& partition);

  TestCluster cluster_;
  Settings common_;
  std::map<std::string, Settings> settings_;
  std::map<std::string, std::unique_ptr<DriverProcess>> programs_;
  std::map<std::string, std::string> keys_;
  std::size_t nextKey_ = 0, copies_ = 0, storyBeganAt_ = 0;
};

}  // namespace clusterkit::test
