// Three nodes whose binaries are replaced one by one. Each has two hook sinks that receive membership events:
// its own, and the leader's.
#pragma once

#include <memory>

#include "e2e/support/hooked_cluster.hpp"

namespace clusterkit::test {

class MixedCluster : public TestCluster {
 public:
  static constexpr std::size_t kNodes = 3;  // others come and go

  explicit MixedCluster(const Settings& settings);

  void startAll(const std::filesystem::path& daemon);  // as full members, see isWhole()
  TestNode& addWith(const std::filesystem::path& daemon);

  bool allRun();
  // False at once when one of the three has stopped by itself.
  template <class Condition>
  bool waitUntil(Condition condition) {
    return eventually([&] { return !allRun() || condition(); }) && allRun();
  }
  // The three are active and vote, and the copies are spread over them.
  bool isWhole() { return allActive(kNodes) && balanced(kNodes, 2) && allVote(kNodes); }

  void lead(const TestNode& node);  // until it is so
  // Both end when the node is a full member again.
  void restart(TestNode& node, const std::filesystem::path& daemon);
  void replaceKilled(TestNode& node,
                     const std::filesystem::path& daemon);  // after its copies have moved away
  // What operators do, asked of every node: from each version it gets to the leader.
  void operate();

  // Checks that each sink got every membership event since its first, whichever version delivered it.
  void expectSinksWereTold();

 private:
  void ask(const TestNode& asked,
           const HttpRequest& request);  // again while it is refused for want of a leader
  void expectReturn(TestNode& node, const std::filesystem::path& daemon, std::uint64_t lifeBefore);
  std::uint64_t lifeOf(const TestNode& node);  // a number that rises with each return

  const Hook leadersHook_;
  std::vector<std::unique_ptr<Hook>> ownHooks_;  // by node
};

}  // namespace clusterkit::test
