// The advice for partitions without an in-sync server. manual_test.py compares it with the manual's table.
#include "application/hooked_servers.hpp"
#include "facade/application_health.hpp"

namespace clusterkit::test {
namespace {

using testing::ContainsRegex;
using testing::ElementsAre;

void startFromBackup(HookedServers& cluster, const std::vector<std::uint64_t>& servers) {
  for (const std::uint64_t n : servers) cluster.starting(n, StoredData::Incomplete);
  for (const std::uint64_t n : servers) cluster.pass(n);
  cluster.work(1s);
}

// An adoption would take the other partitions offline, and could bring back keys from outdated copies.
TEST(RecoveryAdvice, NamesAdoptOnlyForARestore) {
  for (const auto& servers : {std::vector<std::uint64_t>{1}, std::vector<std::uint64_t>{1, 2, 3}}) {
    HookedServers cluster(1);
    startFromBackup(cluster, servers);
    EXPECT_THAT(facade::applicationProblems(cluster.state()),
                ElementsAre(ContainsRegex("after a restore, run 'clusterkit adopt'.*otherwise, .*promote")));
  }
}

TEST(RecoveryAdvice, AsksForTheRightVolumeBeforeAnyCommand) {
  HookedServers cluster(1);
  startFromBackup(cluster, {2});
  EXPECT_THAT(facade::applicationProblems(cluster.state()),
              ElementsAre(ContainsRegex("^[^']*right volume is mounted on node node-2, ")));
}

TEST(RecoveryAdvice, AsksForTheMissingServerWhileAdoptIsRefused) {
  HookedServers cluster(1);
  startFromBackup(cluster, {1});
  cluster.kill(3);
  cluster.run(4s);
  EXPECT_EQ(cluster.apply(AdoptStores{}).code, OutcomeCode::IllegalTransition);
  EXPECT_THAT(facade::applicationProblems(cluster.state()),
              ElementsAre(ContainsRegex("start all nodes and servers that are not lost.*adopt.*promote")));
}

TEST(RecoveryAdvice, NamesAdoptWhenARestoredClusterWaitsForFormerMembers) {
  HookedServers cluster;
  cluster.restoreFrom(ClusterState(cluster.state()), false);
  cluster.pass(1);
  cluster.must(StartStore{.member = cluster.member(1), .data = StoredData::Complete, .byHooks = true});
  EXPECT_THAT(facade::applicationProblems(cluster.state()),
              ElementsAre(ContainsRegex("node-2, node-3: start those .*restore, run 'clusterkit adopt'")));
  EXPECT_TRUE(cluster.apply(AdoptStores{}).applied());
}

}  // namespace
}  // namespace clusterkit::test
