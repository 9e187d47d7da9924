// The DNS names of partitions while an owner's node is down.
#include "application/hooked_servers.hpp"
#include "dns/endpoints.hpp"

namespace clusterkit::test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

struct NamedServers : HookedServers {
  explicit NamedServers(std::uint32_t copies) : HookedServers(copies) {
    work(5s);
    while (map().ownersOf(named).front() != member(2)) ++named.value;
  }
  void loseNode() {
    kill(2);
    work(10s);
    ASSERT_FALSE(isLive(node(2).status));
  }
  std::vector<int> portsOf(const std::string& name) const {
    std::vector<int> ports;
    for (const dns::Endpoint& one : dns::endpointsOfOwners(state(), dns::labelsOf(name), named))
      ports.push_back(one.port);
    return ports;
  }

  PartitionId named;  // Node 2 is its primary.
};

TEST(OwnerNames, KeepTheOnlyServerWhileOnlyItsNodeIsDown) {
  NamedServers servers(1);
  servers.publish(2, "web", "", 80);
  servers.loseNode();
  servers.work(10min);
  EXPECT_THAT(servers.portsOf("kv.primary"), ElementsAre(7002));
  EXPECT_THAT(servers.portsOf("KV"), ElementsAre(7002));
  for (const char* other : {"kv.replica", "primary", "web.primary"})
    EXPECT_THAT(servers.portsOf(other), IsEmpty()) << other;
}

TEST(OwnerNames, OmitAServerThatWasCriticalOrInMaintenanceWhenItsNodeDied) {
  for (const bool inMaintenance : {false, true}) {
    NamedServers servers(1);
    inMaintenance ? servers.offer(2, true) : servers.fail(2);
    servers.loseNode();
    EXPECT_THAT(servers.portsOf("kv"), testing::Not(testing::Contains(7002))) << inMaintenance;
  }
}

TEST(OwnerNames, OmitTheLastInSyncServerOfSeveralCopiesWhileItsNodeIsDown) {
  NamedServers servers(3);
  servers.fail(1);
  servers.fail(3);
  servers.work(5s);
  servers.loseNode();
  EXPECT_THAT(servers.portsOf("kv"), IsEmpty());
}

}  // namespace
}  // namespace clusterkit::test
