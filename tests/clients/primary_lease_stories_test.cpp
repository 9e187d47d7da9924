// The scenarios in which the node at a client's first address loses its lease as a primary, or must keep it.
#include <gmock/gmock.h>

#include <csignal>

#include "clients/shared_cluster.hpp"

namespace clusterkit::test {
namespace {

const std::string kAllowStalePrimary = R"(,"allow_stale_primary":true)";
const std::string kNoLease = "stale_map, n/a";

// Returns the ID of the key's primary, or the error.
std::string primaryBy(DriverProcess& client, const std::string& key) {
  const auto response = client.ask(R"({"do":"owners","key":")" + key + "\"}");
  return response->has("primary") ? response->getValue<std::string>("primary") : refusal(response);
}

bool comesToSay(DriverProcess& client, const std::string& key, const std::string& expected) {
  return eventually([&] { return primaryBy(client, key) == expected; });
}

// Returns false as soon as `condition` fails within `time`.
template <class Condition>
bool holdsFor(std::chrono::milliseconds time, Condition condition) {
  return !eventually([&] { return !condition(); }, time);
}

// The default lease is 1.5 s.
constexpr auto kTwoLeases = 3s;

// Each test has a cluster of its own, in which primaries move only after a failure.
class PrimaryLeases : public testing::TestWithParam<Language> {
 protected:
  void startThree() {
    cluster_.startThree();
    ASSERT_TRUE(eventually([&] { return hasSettled(); }));
  }

  std::unique_ptr<DriverProcess> clientOf(const std::vector<const TestNode*>& nodes,
                                          const std::string& more = "") {
    std::vector<std::string> addresses;
    for (const TestNode* node : nodes) addresses.push_back(node->address());
    return connected(GetParam(), addresses, more);
  }

  static std::string keyOf(const TestNode& primary) {
    std::string key;
    int number = 0;
    EXPECT_TRUE(eventually([&] {
      key = "key-" + std::to_string(++number);
      const auto keys = primary.json("/v1/lookup?key=" + key)->getArray("keys");
      const auto found = keys ? keys->getObject(0)->getObject("primary") : nullptr;
      return found && found->getValue<std::string>("id") == primary.id();
    }));
    return key;
  }

  // Without a pin, a node that was down gets its primaries back only after a minute.
  static void pinTo(const TestNode& primary, const std::string& key, DriverProcess& cache) {
    const auto owners = cache.ask(R"({"do":"owners","key":")" + key + "\"}");
    const HttpRequest pin{"PUT",
                          "/v1/partitions/" + owners->getValue<std::string>("partition") + "/pin",
                          R"({"node":")" + primary.id() + "\"}",
                          {{"Content-Type", "application/json"}}};
    EXPECT_TRUE(eventually([&] { return primary.send(pin).status == 200; }));
  }

  TestNode& thirdOf(const TestNode& first, const TestNode& second) {
    for (TestNode* node : cluster_.running())
      if (node != &first && node != &second) return *node;
    throw std::logic_error("the cluster has no third node");
  }

  // Checks that the clients of both followers name them as primaries until the failed leader is replaced.
  void expectUninterruptedElection(const std::function<void(TestNode&)>& fail) {
    startThree();
    TestNode &leader = cluster_.leader(), &first = cluster_.follower(), &second = thirdOf(leader, first);
    const std::string firstKey = keyOf(first), secondKey = keyOf(second);
    const auto alone = clientOf({&first}), withOthers = clientOf({&second, &leader, &first});
    ASSERT_TRUE(comesToSay(*alone, firstKey, first.id()) && comesToSay(*withOthers, secondKey, second.id()));
    const auto bothServe = [&] {
      EXPECT_EQ(primaryBy(*alone, firstKey), first.id());
      EXPECT_EQ(primaryBy(*withOthers, secondKey), second.id());
      return !HasFailure();
    };
    fail(leader);
    EXPECT_TRUE(eventually([&] { return !bothServe() || first.status(leader.id()) == "down"; }));
    EXPECT_TRUE(bothServe());
  }

  void TearDown() override {
    for (TestNode* node : cluster_.running()) node->process().signal(SIGCONT);
  }

  TestCluster cluster_{Settings{{"plugins.consensus", "raft"}}};

 private:
  bool hasSettled() {
    std::map<std::string, int> primaries;
    const auto all = cluster_.node(1).owners();
    for (const auto& [partition, owners] : all) ++primaries[owners.front()];
    const int share = static_cast<int>(all.size()) / 3;
    return primaries.size() == 3 && std::ranges::all_of(primaries, [&](const auto& one) {
             return one.second == share || one.second == share + 1;
           });
  }
};

TEST_P(PrimaryLeases, FailsOnlyTheLocalNodesKeysUntilItsQuorumReturns) {
  startThree();
  TestNode &own = cluster_.leader(), &other = cluster_.follower(), &third = thirdOf(own, other);
  const std::string ownKey = keyOf(own), otherKey = keyOf(other);
  const auto client = clientOf({&own}), cache = clientOf({&own}, kAllowStalePrimary);
  ASSERT_TRUE(comesToSay(*client, ownKey, own.id()) && comesToSay(*cache, ownKey, own.id()));

  for (TestNode* node : {&other, &third}) node->process().freeze();
  EXPECT_TRUE(comesToSay(*client, ownKey, kNoLease));
  EXPECT_EQ(primaryBy(*client, otherKey), other.id());
  EXPECT_EQ(primaryBy(*cache, ownKey), own.id());
  const auto late = clientOf({&own});
  EXPECT_EQ(primaryBy(*late, ownKey), kNoLease);
  EXPECT_EQ(primaryBy(*late, otherKey), other.id());

  for (TestNode* node : {&other, &third}) node->process().signal(SIGCONT);
  pinTo(own, ownKey, *cache);
  EXPECT_TRUE(comesToSay(*client, ownKey, own.id()));
}

TEST_P(PrimaryLeases, StopsNamingAFrozenLocalNodeBeforeItsSuccessorIsNamed) {
  startThree();
  TestNode &leader = cluster_.leader(), &own = cluster_.follower();
  const std::string ownKey = keyOf(own), otherKey = keyOf(leader);
  const auto alone = clientOf({&own}), cache = clientOf({&own}, kAllowStalePrimary);
  const auto withOthers = clientOf({&own, &leader}), witness = clientOf({&leader});
  for (DriverProcess* client : {alone.get(), cache.get(), withOthers.get(), witness.get()})
    ASSERT_TRUE(comesToSay(*client, ownKey, own.id()));

  own.process().freeze();
  ASSERT_TRUE(eventually([&] {
    const std::string primary = primaryBy(*witness, ownKey);
    return primary.starts_with("node-") && primary != own.id();
  }));
  EXPECT_EQ(primaryBy(*alone, ownKey), kNoLease);
  EXPECT_NE(primaryBy(*withOthers, ownKey), own.id());
  EXPECT_EQ(primaryBy(*alone, otherKey), leader.id());
  EXPECT_EQ(primaryBy(*withOthers, otherKey), leader.id());
  EXPECT_EQ(primaryBy(*cache, ownKey), own.id());

  own.process().signal(SIGCONT);
  ASSERT_TRUE(eventually([&] { return cluster_.allActive(3); }));
  pinTo(own, ownKey, *cache);
  for (DriverProcess* client : {alone.get(), withOthers.get()})
    EXPECT_TRUE(comesToSay(*client, ownKey, own.id()));
}

TEST_P(PrimaryLeases, KeepsNamingHealthyNodesWhenTheLeaderIsKilled) {
  expectUninterruptedElection([](TestNode& leader) { leader.kill9(); });
}

TEST_P(PrimaryLeases, KeepsNamingHealthyNodesWhenTheLeaderIsFrozen) {
  expectUninterruptedElection([](TestNode& leader) { leader.process().freeze(); });
}

TEST_P(PrimaryLeases, KeepsNamingASingleNodeWhileItIsFrozen) {
  TestNode& only = cluster_.addStarted();
  const std::string key = keyOf(only);
  const auto client = clientOf({&only});
  ASSERT_EQ(primaryBy(*client, key), only.id());
  only.process().freeze();
  EXPECT_TRUE(holdsFor(kTwoLeases, [&] { return primaryBy(*client, key) == only.id(); }));
}

INSTANTIATE_TEST_SUITE_P(Languages, PrimaryLeases, testing::ValuesIn(kLanguages), nameOfLanguage);

}  // namespace
}  // namespace clusterkit::test
