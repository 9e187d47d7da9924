// Peers that are given by name instead of by number.
#include "support/full_listener.hpp"
#include "support/name_service.hpp"
#include "zmq_network.hpp"

namespace clusterkit::zmq {
namespace {

class Names : public ZmqNetwork {};

TEST_F(Names, APeerGivenByNameIsLookedUpAndReached) {
  Node &a = net.start(1), &b = net.start(2);
  a.setPeers({{2, "localhost:" + std::to_string(portOf(b))}});
  b.setPeers({a.asPeer()});
  ASSERT_TRUE(net.until([&] { return a.sees(2); }));
  EXPECT_TRUE(passes(a, b));
}

TEST_F(Names, APeerIsReachedBehindDeadAddresses) {
  Node &a = net.start(1), &b = net.start(2, {{"listen", local(test::freePort())}});
  const test::FullListener silent("127.0.0.3", portOf(b));
  test::setAddresses("peer.example", {"127.0.0.2", "127.0.0.3", "127.0.0.1"});
  a.setPeers({{2, "peer.example:" + std::to_string(portOf(b))}});
  b.setPeers({a.asPeer()});
  ASSERT_TRUE(net.until([&] { return a.sees(2); }));
  EXPECT_TRUE(passes(a, b));
}

TEST_F(Names, APeerIsReachedBehindAnAddressOfAnotherMember) {
  const std::string port = std::to_string(test::freePort());
  Node &a = net.start(1), &b = net.start(2, {{"listen", "127.0.0.1:" + port}});
  net.start(3, {{"listen", "127.0.0.2:" + port}});
  test::setAddresses("both.example", {"127.0.0.2", "127.0.0.1"});
  a.setPeers({{2, "both.example:" + port}});
  b.setPeers({a.asPeer()});
  ASSERT_TRUE(net.until([&] { return a.sees(2); }));
  EXPECT_TRUE(passes(a, b));
}

TEST_F(Names, APeerThatMovedIsFoundAgain) {
  Node &a = net.start(1), &b = net.start(2);
  test::setAddresses("moving.example", {"127.0.0.2"});
  a.setPeers({{2, "moving.example:" + std::to_string(portOf(b))}});
  b.setPeers({a.asPeer()});
  ASSERT_TRUE(net.until([&] { return b.sees(1); }));
  EXPECT_FALSE(a.sees(2));
  test::setAddresses("moving.example", {"127.0.0.1"});
  EXPECT_TRUE(net.until([&] { return a.sees(2); }));
}

// Nobody looks its name up while there is nothing to say.
TEST_F(Names, APeerOnDemandThatMovedIsFoundByTheFirstMessage) {
  Node &a = net.start(1), &b = net.start(2);
  b.setPeers({a.asPeer()});
  for (int round = 0; round < 5 && b.received().empty(); ++round) {  // again when the machine stood still
    test::setAddresses("resting.example", {"127.0.0.2"});
    a.setPeers({});
    a.setPeers({{2, "resting.example:" + std::to_string(portOf(b)), {}, true}});
    net.runFor(50ms);
    test::setAddresses("resting.example", {"127.0.0.1"});
    ASSERT_EQ(a.send(2, "found", CK_LANE_LOG, a.now() + 900'000'000), CK_OK);
    net.until([&] { return !b.received().empty() || a.stats(2).dropped > 0; });
  }
  EXPECT_FALSE(b.received().empty()) << "within a second, after which it would be looked up anyway";
}

TEST_F(Names, ANodeListensAtAllAddressesOfItsName) {
  test::setAddresses("two.example", {"127.0.0.2", "127.0.0.3"});
  Node &a = net.start(1), &b = net.start(2, {{"listen", "two.example:0"}}), &c = net.start(3);
  const std::string port = std::to_string(portOf(b));
  EXPECT_EQ(b.endpoint(), "two.example:" + port);
  a.setPeers({{2, "127.0.0.2:" + port}});
  c.setPeers({{2, "127.0.0.3:" + port}});
  EXPECT_TRUE(net.until([&] { return a.sees(2) && c.sees(2); }));
}

TEST_F(Names, TheIpv6WildcardTakesIpv4PeersToo) {
  Node& a = net.make(1, {{"listen", "[::]:0"}, {"advertise", "[::1]"}});
  if (a.start().status != CK_OK) GTEST_SKIP() << "this machine has no IPv6 loopback";
  Node& b = net.start(2);
  b.setPeers({{1, local(portOf(a))}});
  EXPECT_TRUE(net.until([&] { return b.sees(1); }));
}

TEST_F(Names, ANameThatDoesNotExistIsToldOnce) {
  Node& a = net.start(1);
  a.setPeers({{2, "no-such-host.invalid:7000"}});
  ASSERT_TRUE(net.until([&] { return !a.news().empty(); }));
  EXPECT_EQ(a.news().front().status, CK_NOT_FOUND);
  EXPECT_THAT(a.news().front().why, testing::HasSubstr("no-such-host.invalid"));
}

TEST_F(Names, AnAddressThatIsNoneIsToldAndTheOtherPeersWork) {
  Node &a = net.start(1), &b = net.start(2);
  ASSERT_EQ(a.setPeers({b.asPeer(), {3, "not an address"}, {4, ""}}), CK_OK);
  b.setPeers({a.asPeer()});
  ASSERT_TRUE(net.until([&] { return a.sees(2) && a.news().size() == 3; }));
  EXPECT_TRUE(passes(a, b));
  EXPECT_EQ(a.stats(3).up, 0);
}

TEST_F(Names, Ipv6AddressesStandInBrackets) {
  Node& a = net.make(1, {{"listen", "[::1]:0"}});
  if (a.start().status != CK_OK) GTEST_SKIP() << "this machine has no IPv6 loopback";
  EXPECT_THAT(a.endpoint(), testing::MatchesRegex("\\[::1\\]:[1-9][0-9]+"));
  Node& b = net.start(2, {{"listen", "[::1]:0"}});
  net.connect({&a, &b});
  EXPECT_TRUE(passes(a, b));
}

}  // namespace
}  // namespace clusterkit::zmq
