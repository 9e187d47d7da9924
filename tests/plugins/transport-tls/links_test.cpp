// When connections begin and end, and what many of them cost.
#include <sys/resource.h>

#include "support/full_listener.hpp"
#include "support/name_service.hpp"
#include "tls_network.hpp"

namespace clusterkit::tls_transport {
namespace {

class TlsLinks : public TlsNetwork {
 protected:
  static PeerOf onDemand(const Node& node) { return {node.member(), node.endpoint(), node.key(), true}; }
};

TEST_F(TlsLinks, APeerThatStandsStillIsDownAndThenUpAgain) {
  Node &a = net.start(1, {{"heartbeat_interval", "50ms"}}), &b = net.start(2);
  net.connect({&a, &b});
  ASSERT_TRUE(a.host()->runUntil([&] { return !a.sees(2); }, 60s));
  EXPECT_EQ(a.news().back().why, "it does not respond to heartbeats");
  EXPECT_TRUE(passes(a, b));
}

TEST_F(TlsLinks, ANodeThatHasStoodStillBlamesNoPeer) {
  Node &a = net.start(1), &b = net.start(2);
  net.connect({&a, &b});
  a.host()->skip(1min);
  EXPECT_TRUE(passes(a, b));
  EXPECT_EQ(a.stats(2).connects, 1U);
}

TEST_F(TlsLinks, AFullSocketOfOneLaneHoldsUpNoOtherAndLosesNothing) {
  const Options rareHeartbeats{{"heartbeat_interval", "10s"}, {"bulk_queue", "1MiB"}};
  Node &a = net.start(1, rareHeartbeats), &b = net.start(2, rareHeartbeats);
  net.connect({&a, &b});
  const auto chunk = [](std::size_t number) { return std::string(300'001, static_cast<char>(number)); };
  std::size_t sent = 0;
  ASSERT_EQ(a.send(2, chunk(sent++), CK_LANE_BULK), CK_OK);
  ASSERT_TRUE(until([&] { return b.received().size() == 1; }));
  // Only the sender runs, until neither its queue nor the kernel takes more.
  for (bool moved = true; moved;) {
    ASSERT_LT(sent, 1000U);
    moved = false;
    for (; a.send(2, chunk(sent), CK_LANE_BULK) == CK_OK; ++sent) moved = true;
    while (a.host()->runDue()) moved = true;
  }
  const std::uint64_t writables = a.writables(2, CK_LANE_BULK);
  ASSERT_EQ(a.send(2, "urgent", CK_LANE_CONTROL), CK_OK);
  ASSERT_TRUE(until([&] { return b.stats(1).received == sent + 1; }));
  EXPECT_EQ(b.received().back().lane, CK_LANE_BULK) << "the urgent message came before the last chunk";
  EXPECT_EQ(a.writables(2, CK_LANE_BULK), writables + 1);
  const std::vector<std::string> chunks = b.receivedOn(CK_LANE_BULK);
  for (std::size_t i = 0; i < sent; ++i) ASSERT_TRUE(chunks.at(i) == chunk(i)) << i;
}

TEST_F(TlsLinks, AConnectionOnDemandBeginsWithAMessageAndEndsWhenNoneHasFollowed) {
  Node &a = net.start(1), &b = net.start(2);
  a.setPeers({onDemand(b)});
  b.setPeers({onDemand(a)});
  const auto idle = openDescriptors();
  net.runFor(50ms);
  EXPECT_EQ(openDescriptors(), idle);
  for (std::uint64_t round = 1; round <= 2; ++round) {
    ASSERT_TRUE(passes(a, b));
    EXPECT_EQ(a.stats(2).connects, round);
    EXPECT_EQ(b.stats(1).connects, 0U) << "it was only listened to";
    a.host()->skip(10s);
    ASSERT_TRUE(until([&] { return !a.sees(2) && openDescriptors() == idle; }));
    EXPECT_EQ(a.news().back().status, CK_OK) << "nothing is wrong";
  }
}

TEST_F(TlsLinks, OfTheAddressesOfANameTheOneWithTheMemberIsUsed) {
  const std::string port = ":" + std::to_string(test::freePort());
  const test::FullListener silent("127.0.0.2", static_cast<std::uint16_t>(std::stoi(port.substr(1))));
  Node &a = net.start(1), &b = net.start(2, {{"listen", "127.0.0.5" + port}});
  net.start(3, {{"listen", "127.0.0.4" + port}});
  test::setAddresses("several.test", {"127.0.0.2", "127.0.0.3", "127.0.0.4", "127.0.0.5"});
  a.setPeers({{2, "several.test" + port, b.key()}});
  b.setPeers({a.asPeer()});
  EXPECT_TRUE(passes(a, b));
}

TEST_F(TlsLinks, ANameIsLookedUpAgainWhileItsPeerIsDown) {
  const std::string port = ":" + std::to_string(test::freePort());
  Node &a = net.start(1), &b = net.start(2, {{"listen", "127.0.0.2" + port}});
  test::setAddresses("moving.test", {"127.0.0.2"});
  a.setPeers({{2, "moving.test" + port, b.key()}});
  ASSERT_TRUE(until([&] { return a.sees(2); }));
  net.destroy(b);
  Node& moved = net.start(2, {{"listen", "127.0.0.3" + port}});
  moved.setPeers({a.asPeer()});
  test::setAddresses("moving.test", {"127.0.0.3"});
  EXPECT_TRUE(passes(a, moved));
}

TEST_F(TlsLinks, AnInvalidEndpointIsReportedOnce) {
  Node& a = net.start(1);
  for (int again = 0; again < 2; ++again) a.setPeers({{2, "no address", net.keyOf(2)}});
  ASSERT_TRUE(until([&] { return !a.news().empty(); }));
  ASSERT_EQ(a.news().size(), 1U);
  EXPECT_EQ(a.news().back().status, CK_INVALID);
}

// As the host declares them: five voters know each other at once, and the others talk with the leader alone.
TEST_F(TlsLinks, AHundredNodesTalkWithTheirLeaderAndLeaveNoDescriptorBehind) {
  rlimit files{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &files), 0);
  files.rlim_cur = files.rlim_max;
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &files), 0);
  constexpr std::uint64_t kNodes = 100, kVoters = 5;
  const auto before = openDescriptors();
  std::vector<Node*> nodes;
  for (std::uint64_t member = 1; member <= kNodes; ++member)
    nodes.push_back(&net.start(member, {{"heartbeat_interval", "10s"}}));
  for (Node* node : nodes) {
    std::vector<PeerOf> peers;
    for (const Node* peer : nodes)
      peers.push_back(node->member() <= kVoters && peer->member() <= kVoters ? peer->asPeer()
                                                                             : onDemand(*peer));
    ASSERT_EQ(node->setPeers(peers), CK_OK);
  }
  Node& leader = *nodes.front();
  for (std::uint64_t member = 2; member <= kNodes; ++member) {
    ASSERT_EQ(leader.send(member, "append"), CK_OK);
    ASSERT_EQ(nodes[member - 1]->send(1, "appended"), CK_OK);
  }
  const auto heard = [](const Node* node) {
    return node->stats().received == (node->member() == 1 ? kNodes - 1 : 1);
  };
  ASSERT_TRUE(net.until([&] { return std::all_of(nodes.begin(), nodes.end(), heard); }, 240s));
  // Each node has its port and its epoll instance, and a connection has two ends.
  const std::uint64_t connections = 4 * (kNodes - 1) + (kVoters - 1) * (kVoters - 2);
  const auto most = before + static_cast<std::ptrdiff_t>(2 * kNodes + 2 * connections);
  // On a slow machine some callers time out and dial again, and the other end closes at its next turn. The
  // wait is shorter than the time after which idle connections end.
  EXPECT_TRUE(net.until([&] { return openDescriptors() <= most; }, 5s)) << openDescriptors() << " > " << most;
  for (Node* node : nodes) net.stop(*node);
  EXPECT_EQ(openDescriptors(), before);
}

}  // namespace
}  // namespace clusterkit::tls_transport
