// Three nodes whose binaries are replaced one by one. Each has two hook sinks that receive membership events:
// its own, and the leader's.
#pragma once

#include <memory>

#include "e2e/support/hooked_cluster.hpp"

namespace clusterkit::test {

class MixedCluster : public TestCluster {
 public:
  static constexpr std::size_t kNodes = 3;  // Further nodes join and leave.

  explicit MixedCluster(const Settings& settings);

  // Starts the three nodes, and waits until isWhole() is true.
  void startAll(const std::filesystem::path& daemon);
  TestNode& addWith(const std::filesystem::path& daemon);

  bool allRun();
  // Waits for `condition`. Returns false at once if one of the three nodes has exited by itself.
  template <class Condition>
  bool waitUntil(Condition condition) {
    return eventually([&] { return !allRun() || condition(); }) && allRun();
  }
  // Returns true if the three nodes are active and vote, and the copies are spread over them.
  bool isWhole() { return allActive(kNodes) && balanced(kNodes, 2) && allVote(kNodes); }

  void lead(const TestNode& node);  // Makes the node the leader, and waits for that.
  // Both return when the node is a full member again.
  void restart(TestNode& node, const std::filesystem::path& daemon);
  // This one restarts the node only after its copies have moved away.
  void replaceKilled(TestNode& node, const std::filesystem::path& daemon);
  // Sends the requests of an operator to every node, so that each version has to forward them to the leader.
  void operate();

  // Checks that each sink got every membership event since its first, whichever version delivered it.
  void expectSinksGotAllEvents();

 private:
  // The request is repeated while it is refused for lack of a leader.
  void ask(const TestNode& asked, const HttpRequest& request);
  void expectReturn(TestNode& node, const std::filesystem::path& daemon, std::uint64_t lifeBefore);
  std::uint64_t lifeOf(const TestNode& node);  // a number that rises with each return

  const Hook leadersHook_;
  std::vector<std::unique_ptr<Hook>> ownHooks_;  // by node
};

}  // namespace clusterkit::test
