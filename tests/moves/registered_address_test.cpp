// A followed service that is registered at run time appears among its node's addresses.
#include "cluster/model/services.hpp"
#include "moves/tracked_fixture.hpp"

namespace clusterkit {
namespace {

class RegisteredAddress : public TrackedFixture {
 protected:
  void SetUp() override { bootstrap(2, owners({1})); }
  void registerAt(int number, std::uint32_t port) {
    ServiceRecord service;
    service.node = node(number).spec.id;
    service.spec = {"kv", "kv", "host", port, {}, {}};
    must(RegisterService{service});
  }
  void follow(const std::string& service) {
    RebalancePolicy policy;
    policy.follow = service;
    must(SetRebalancePolicy{policy});
  }
  std::string shown(int number) const { return addressOf(node(number)).services["kv"]; }
};

TEST_F(RegisteredAddress, IsShownExactlyWhileTheServiceIsFollowedAndRegistered) {
  registerAt(1, 7000);
  EXPECT_EQ(shown(1), "");
  follow("kv");
  EXPECT_EQ(shown(1), "host:7000");
  registerAt(1, 7001);
  EXPECT_EQ(shown(1), "host:7001");
  EXPECT_EQ(state().topologyIndex, state().appliedIndex) << "clients must get a new map";
  must(DeregisterService{"node-1", "kv"});
  EXPECT_EQ(shown(1), "");
  registerAt(1, 7000);
  follow("");
  EXPECT_EQ(shown(1), "");
}

TEST_F(RegisteredAddress, IsInTheOrderToCopy) {
  follow("kv");
  registerAt(1, 7001);
  registerAt(2, 7002);
  beginMove(owners({2}));
  const std::vector<NodeAddress> addresses = eventsOf<PartitionChange>().at(0).addresses;
  ASSERT_EQ(addresses.size(), 2u);
  EXPECT_EQ(addresses[0].services.at("kv"), "host:7001");
  EXPECT_EQ(addresses[1].services.at("kv"), "host:7002");
}

}  // namespace
}  // namespace clusterkit
