// The stories about the order in which waiters get a lock, and candidates the leadership.
#include <array>

#include "clients/shared_cluster.hpp"

namespace clusterkit::test {
namespace {

// A waiting request counts as a watcher from the moment at which the leader has queued it.
bool comesToHaveWaiters(const TestNode& node, std::size_t count) {
  const std::string line = "\nclusterkit_http_watchers " + std::to_string(count) + "\n";
  return eventually([&] { return node.get("/metrics").body.contains(line); });
}

// With the long TTL, the story would hang if the killed waiter got its turn.
void expectTurnsInOrder(const Language& language, const std::string& call, const std::string& giveUp) {
  TestCluster lonely;
  const TestNode& node = lonely.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); })) << node.log();
  const std::string request = call + R"(,"key":"job","ttl_ms":3600000,"wait_ms":600000})";
  std::array<std::unique_ptr<DriverProcess>, 5> clients;
  for (std::size_t waiters = 0; waiters < clients.size(); ++waiters) {
    clients[waiters] = connected(language, {node.address()});
    clients[waiters]->send(request);
    ASSERT_TRUE(waiters == 0 ? eventually([&] { return clients[0]->hasAnswer(); })
                             : comesToHaveWaiters(node, waiters));
  }
  clients[2]->kill();
  ASSERT_TRUE(comesToHaveWaiters(node, 3));

  std::uint64_t fence = 0;
  for (const std::size_t turn : {0U, 1U, 3U, 4U}) {
    const auto granted = clients[turn]->answer()->optValue<std::uint64_t>("lock", 0);
    ASSERT_GT(granted, fence) << "client " << turn;
    fence = granted;
    EXPECT_RESPONSE(clients[turn], giveUp, kOk);
  }
}

TEST_P(Clients, GetsALockInTheOrderOfArrivalAndPassesOverAKilledWaiter) {
  expectTurnsInOrder(GetParam(), R"({"do":"lock")", R"({"do":"release"})");
}

TEST_P(Clients, LeadsInTheOrderOfArrivalAndPassesOverAKilledCandidate) {
  expectTurnsInOrder(GetParam(), R"({"do":"campaign","value":"me")", R"({"do":"resign"})");
}

}  // namespace
}  // namespace clusterkit::test
