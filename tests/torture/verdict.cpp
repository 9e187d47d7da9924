#include "torture/verdict.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

namespace clusterkit::test {
namespace {

enum class Comparison : std::uint8_t { Same, Different, NotPossible };

// A node keeps the hashes of its recent states at batch boundaries, and those differ between nodes.
Comparison compareAt(std::uint64_t index, const std::string& hash, const TestNode& other) {
  const std::string target = "/v1/status?index=" + std::to_string(index);
  std::string found;
  eventually([&] { return !(found = other.json(target)->optValue<std::string>("state_hash", "")).empty(); },
             200ms);
  if (found.empty()) return Comparison::NotPossible;
  return found == hash ? Comparison::Same : Comparison::Different;
}

void expectEvents(TestCluster& cluster, Followers& followers, const Clients& clients) {
  std::uint64_t newest = 0;
  ASSERT_TRUE(eventually([&] {
    newest = cluster.node(1).json("/v1/events")->optValue<std::uint64_t>("last_seq", 0);
    return newest > 0;
  }));
  EXPECT_TRUE(eventually([&] { return followers.slowest() >= newest; }, 60s))
      << followers.slowest() << " of " << newest;
  followers.stop();
  EXPECT_THAT(followers.wrong(), testing::IsEmpty());
  for (const KeyVersion& write : clients.written())
    EXPECT_EQ(followers.toldOf(write), 1u) << write.key << ", version " << write.version;
}

}  // namespace

void expectSameState(TestCluster& cluster, std::size_t nodes) {
  const auto allAgree = [&] {
    const auto status = cluster.node(1).json("/v1/status");
    const auto index = status->optValue<std::uint64_t>("state_hash_index", 0);
    const auto hash = status->optValue<std::string>("state_hash", "");
    if (hash.empty()) return false;
    for (std::size_t number = 2; number <= nodes; ++number) {
      const Comparison found = compareAt(index, hash, cluster.node(number));
      if (found == Comparison::Different)
        ADD_FAILURE() << cluster.node(number).id() << " has another state than node-1 at index " << index;
      if (found != Comparison::Same) return found == Comparison::Different;
    }
    return true;
  };
  EXPECT_TRUE(eventually(allAgree)) << "there is no index at which all could be compared";
}

std::string expectNothingWrong(TestCluster& cluster, std::size_t nodes, Clients& clients,
                               Followers& followers) {
  clients.stop();
  for (std::size_t number = 1; number <= nodes; ++number) {
    const TestNode& node = cluster.node(number);
    EXPECT_TRUE(eventually([&] { return node.put("torture", node.id()).status == 200; })) << node.id();
    EXPECT_TRUE(clients.readAll(node.server())) << node.id();
  }
  expectSameState(cluster, nodes);
  expectEvents(cluster, followers, clients);
  const Judgement judgement = clients.judge();
  EXPECT_THAT(judgement.broken, testing::IsEmpty());
  EXPECT_LE(judgement.tooHard * 100, judgement.histories) << "they prove nothing";
  EXPECT_THAT(clients.strange(), testing::IsEmpty());
  EXPECT_GT(clients.answered(), 100u);
  std::ostringstream figures;
  figures << judgement.histories << " histories of " << judgement.operations << " operations, "
          << judgement.open << " of them open, " << judgement.tooHard << " too hard to judge; "
          << clients.written().size() << " acknowledged writes; " << followers.slowest() << " events";
  return figures.str();
}

}  // namespace clusterkit::test
