// Everything at once on real processes: clients that keep their histories, the workers of a group, and a nemesis.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <deque>
#include <iostream>
#include <optional>
#include <random>
#include <sstream>

#include "torture/etcd_nemesis.hpp"
#include "torture/gray_nemesis.hpp"
#include "torture/group_workers.hpp"
#include "torture/guest.hpp"
#include "torture/nemesis.hpp"
#include "torture/node_probes.hpp"
#include "torture/verdict.hpp"

namespace clusterkit::test {
namespace {

constexpr std::size_t kClients = 8, kFollowers = 3;

std::uint64_t fromEnvironment(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

// Snapshots are taken and sent all the time, and partitions move with every node that is away.
Settings restless() {
  return {{"consensus.snapshot_entries", "300"}, {"health.interval", "200ms"}, {"rebalance.grace", "1s"}};
}

Settings onRaft(Settings settings) {
  settings.insert({"consensus.trailing_entries", "50"});
  return settings;
}

// With the lines SECTION.KEY=VALUE of scripts/torture --set.
Settings withChosen(Settings settings) {
  const char* text = std::getenv("CLUSTERKIT_TORTURE_SETTINGS");
  std::istringstream lines(text == nullptr ? "" : text);
  for (std::string key, value; std::getline(lines, key, '=');) {
    std::getline(lines, value);
    std::cout << key << " = " << value << std::endl;
    settings[key] = value;
  }
  return settings;
}

TEST(Torture, NothingThatClientsWereToldTurnsOutWrong) {
  const std::uint64_t nodes = fromEnvironment("CLUSTERKIT_TORTURE_NODES", 3);
  const std::chrono::seconds length(fromEnvironment("CLUSTERKIT_TORTURE_SECONDS", 20));
  const std::uint64_t seed = fromEnvironment("CLUSTERKIT_TORTURE_SEED", std::random_device()());
  std::cout << "seed " << seed << ", " << nodes << " nodes, " << length.count() << " s" << std::endl;

  const bool onEtcd = fromEnvironment("CLUSTERKIT_TORTURE_ETCD", 0) != 0;
  OwnNetwork network(nodes + 1 + GroupWorkers::kOwnHosts + (onEtcd ? EtcdNemesis::kMembers : 0));
  if (!network.works()) {
    ASSERT_EQ(std::getenv("CLUSTERKIT_TORTURE_SECONDS"), nullptr)
        << OwnNetwork::kNeeds;  // somebody wants to see it
    GTEST_SKIP() << OwnNetwork::kNeeds;
  }
  std::optional<EtcdNemesis> etcd;
  if (onEtcd) etcd.emplace(network, nodes + 1, seed);
  const Settings settings = withChosen(restless());
  TestCluster cluster(etcd ? etcd->nodeSettings(settings) : onRaft(settings));
  std::vector<HttpServer> servers;
  for (std::size_t number = 1; number <= nodes; ++number)
    servers.push_back(cluster.add({}, Format::ini, network.host(number)).server());
  for (std::size_t number = 1; number <= nodes; ++number) cluster.node(number).start();
  ASSERT_TRUE(eventually([&] { return cluster.node(1).ready() && cluster.allActive(nodes); }));

  Clients clients(servers, kClients, seed);
  Followers followers(servers, kFollowers, seed);
  Guest guest(cluster.add({}, Format::ini, network.host(nodes + 1)), servers, seed);
  GroupWorkers workers(network, nodes + 2, servers, seed);
  Nemesis nemesis(cluster, network, nodes, seed);
  for (const auto end = std::chrono::steady_clock::now() + length; std::chrono::steady_clock::now() < end;) {
    nemesis.strike();
    if (etcd) etcd->strike();
    std::this_thread::sleep_for(nemesis.aWhile());
    if (etcd) etcd->heal();
    workers.heal();
    nemesis.heal();
    workers.strike();  // while the nodes are well, and can give its partitions to others
    std::this_thread::sleep_for(nemesis.aWhile());
  }
  workers.heal();
  network.mend();
  clients.stop();
  guest.stop();
  EXPECT_THAT(nemesis.died(), testing::IsEmpty());
  EXPECT_TRUE(guest.leave());
  EXPECT_THAT(guest.wrong(), testing::IsEmpty());
  EXPECT_TRUE(guest.visits() > 0 || length < 1min);

  const std::string figures = expectNothingWrong(cluster, nodes, clients, followers);
  const std::string work = workers.expectNothingWrong();
  std::cout << figures << "; " << nemesis.strikes() + workers.strikes() + (etcd ? etcd->strikes() : 0)
            << " strikes; " << guest.visits() << " visits; " << work << std::endl;
  // A sanitizer tells by the exit code what it has seen.
  for (std::size_t number = 1; number <= nodes; ++number) EXPECT_EQ(cluster.node(number).stop(), 0);
}

// Longer than a lease, and long enough to show a violation of either invariant.
constexpr auto kGrayFaultDuration = 15s;

bool allRecover(const std::deque<NodeProbes>& probes) {
  const Moment since = Moment::clock::now();
  return eventually([&] {
    return std::ranges::all_of(probes, [&](const NodeProbes& node) { return node.healthySince(since); });
  });
}

// Injects one fault, heals it, and checks what the probes of each node have observed meanwhile.
void checkLiveness(TestCluster& cluster, GrayNemesis& nemesis, const std::deque<NodeProbes>& probes) {
  const std::string leader = cluster.leader().id();
  FaultPeriod period{Moment::clock::now(), {}};
  const GrayNemesis::Fault fault = nemesis.strike();
  std::cout << leader << " leads; " << fault.description << std::endl;
  std::this_thread::sleep_for(kGrayFaultDuration);
  period.end = Moment::clock::now();
  nemesis.heal();
  const bool recovered = allRecover(probes);
  std::string outages;
  for (std::size_t number = 1; number <= probes.size(); ++number) {
    SCOPED_TRACE(cluster.node(number).id() + ", while " + fault.description);
    const NodeHistory history = probes[number - 1].history();
    outages += " " + std::to_string(longestOutage(history, period).count());
    EXPECT_TRUE(cluster.node(number).running());
    EXPECT_THAT(violationsOfReadiness(history, period), testing::IsEmpty());
    if (fault.affected.contains(number)) continue;
    EXPECT_THAT(violationsOfService(history, period), testing::IsEmpty());
  }
  std::cout << "    longest outage of each node in ms:" << outages << std::endl;
  ASSERT_TRUE(recovered) << "a node does not recover after the fault has ended";
}

TEST(Torture, AHealthyMajorityServesWhileAGrayFaultLasts) {
  if (fromEnvironment("CLUSTERKIT_TORTURE_GRAY", 0) == 0)
    GTEST_SKIP() << "scripts/torture --gray runs this test";
  const std::uint64_t nodes = fromEnvironment("CLUSTERKIT_TORTURE_NODES", 3);
  const std::chrono::seconds length(fromEnvironment("CLUSTERKIT_TORTURE_SECONDS", 20));
  const std::uint64_t seed = fromEnvironment("CLUSTERKIT_TORTURE_SEED", std::random_device()());
  std::cout << "seed " << seed << ", " << nodes << " nodes, " << length.count() << " s" << std::endl;

  const bool onEtcd = fromEnvironment("CLUSTERKIT_TORTURE_ETCD", 0) != 0;
  OwnNetwork network(nodes + GroupWorkers::kOwnHosts + (onEtcd ? EtcdNemesis::kMembers : 0));
  ASSERT_TRUE(network.works()) << OwnNetwork::kNeeds;
  ASSERT_TRUE(FaultyDisk::works()) << "nothing can be preloaded beside a sanitizer";
  std::optional<EtcdNemesis> etcd;
  if (onEtcd) etcd.emplace(network, nodes, seed);
  const Settings settings = withChosen(restless());
  TestCluster cluster(etcd ? etcd->nodeSettings(settings) : onRaft(settings));
  std::vector<HttpServer> servers;
  for (std::size_t number = 1; number <= nodes; ++number)
    servers.push_back(cluster.add({}, Format::ini, network.host(number)).server());
  GrayNemesis nemesis(cluster, network, nodes, seed);
  for (std::size_t number = 1; number <= nodes; ++number) cluster.node(number).start();
  ASSERT_TRUE(eventually([&] { return cluster.node(1).ready() && cluster.allActive(nodes); }));

  Clients clients(servers, kClients, seed);
  Followers followers(servers, kFollowers, seed);
  GroupWorkers workers(network, nodes + 1, servers, seed);
  std::deque<NodeProbes> probes;
  for (const HttpServer& server : servers)
    probes.emplace_back(server, "probe-" + std::to_string(probes.size() + 1));
  ASSERT_TRUE(allRecover(probes));
  std::size_t faults = 0;
  for (const Moment end = Moment::clock::now() + length; Moment::clock::now() < end; ++faults)
    ASSERT_NO_FATAL_FAILURE(checkLiveness(cluster, nemesis, probes));
  probes.clear();

  const std::string figures = expectNothingWrong(cluster, nodes, clients, followers);
  std::cout << figures << "; " << faults << " faults; " << workers.expectNothingWrong() << std::endl;
  for (std::size_t number = 1; number <= nodes; ++number) EXPECT_EQ(cluster.node(number).stop(), 0);
}

// The same clients and the same judge find what is wrong: reads of what a node happens to have.
TEST(Torture, ReadsThatMayBeOldAreFoundOut) {
  TestCluster cluster;
  cluster.startThree();
  std::vector<HttpServer> servers;
  for (const TestNode* node : cluster.running()) servers.push_back(node->server());
  std::vector<std::string> broken;
  for (std::uint64_t seed = 1; broken.empty() && seed <= 10; ++seed) {
    Clients clients(servers, kClients, seed, Reads::local);
    eventually([&] { return clients.answered() > 1000; }, 10s);
    clients.stop();
    broken = clients.judge().broken;
  }
  EXPECT_THAT(broken, testing::Not(testing::IsEmpty()));
}

}  // namespace
}  // namespace clusterkit::test
