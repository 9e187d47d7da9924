// The scenarios of a client with a maximum age for its map.
#include <gmock/gmock.h>

#include <csignal>

#include "clients/shared_cluster.hpp"

namespace clusterkit::test {
namespace {

const std::string kMaxAgeOption = R"(,"max_age_ms":2000)";
const std::string kAskForOwners = R"({"do":"owners","key":"k"})";

// A busy machine may add pairs of calls, so the scenarios look only at the last call.
bool lastReportedStale(DriverProcess& client) {
  const auto calls = client.ask(R"({"do":"stale"})")->getArray("calls");
  for (unsigned i = 0; i < calls->size(); ++i) EXPECT_EQ(calls->getElement<bool>(i), i % 2 == 0);
  return calls->size() % 2 == 1;
}

bool becomesCurrent(DriverProcess& client) {
  return eventually([&] { return client.ask(kAskForOwners)->has("primary") && !lastReportedStale(client); });
}

bool becomesStale(DriverProcess& client) {
  return eventually(
      [&] { return lastReportedStale(client) && refusal(client.ask(kAskForOwners)) == "stale_map, n/a"; });
}

TEST_P(Clients, ReportsAStaleMapWhileItsNodeIsFrozenUnlessItHasAnother) {
  TestNode& own = cluster().follower();
  const auto alone = connected(GetParam(), {own.address()}, kMaxAgeOption);
  const auto other = connected(GetParam(), {own.address(), cluster().leader().address()}, kMaxAgeOption);
  ASSERT_TRUE(becomesCurrent(*alone) && becomesCurrent(*other));
  own.process().freeze();
  const auto frozenAt = std::chrono::steady_clock::now();
  EXPECT_TRUE(becomesStale(*alone));
  // Only another node can have confirmed a map that is current this late.
  EXPECT_TRUE(eventually([&] {
    return std::chrono::steady_clock::now() > frozenAt + 2s && other->ask(kAskForOwners)->has("primary");
  }));
  own.process().signal(SIGCONT);
  EXPECT_TRUE(becomesCurrent(*alone));
}

TEST_P(Clients, ReportsAStaleMapWhileItsNodeHasNoQuorum) {
  TestCluster three(Settings{{"plugins.consensus", "raft"}});
  three.startThree();
  ASSERT_TRUE(eventually([&] { return three.allVote(3); }));
  const TestNode& leader = three.leader();
  const auto limited = connected(GetParam(), {leader.address()}, kMaxAgeOption);
  const auto unlimited = connected(GetParam(), {leader.address()}, R"(,"allow_stale_primary":true)");
  ASSERT_TRUE(becomesCurrent(*limited) && becomesCurrent(*unlimited));
  for (TestNode* node : three.running())
    if (node != &leader) node->process().freeze();
  EXPECT_TRUE(becomesStale(*limited));
  EXPECT_TRUE(unlimited->ask(kAskForOwners)->has("primary"));
  EXPECT_TRUE(eventually([&] {
    return std::stoi(leader.get("/v1/lookup?consistency=local&key=k").headers["x-clusterkit-age-ms"]) > 2000;
  }));
  for (TestNode* node : three.running()) node->process().signal(SIGCONT);
  EXPECT_TRUE(becomesCurrent(*limited));
}

TEST_P(Clients, RefusesAMaximumAgeBelowASecond) {
  DriverProcess client(GetParam().command, GetParam().environment);
  EXPECT_THAT(text(client.ask(R"({"do":"connect","addresses":["127.0.0.1:1"],"max_age_ms":2})")),
              testing::HasSubstr("expected 1s to 24h"));
}

}  // namespace
}  // namespace clusterkit::test
