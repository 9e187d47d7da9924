// A cluster without keys gets them, node by node, while it runs.
#include <algorithm>
#include <array>
#include <filesystem>

#include "support/temp_dir.hpp"
#include "zmq_network.hpp"

namespace clusterkit::zmq {
namespace {

using test::frameBytes;
using test::Stranger;
using test::TcpStranger;
using testing::Contains;
using testing::HasSubstr;

constexpr std::array<std::uint64_t, 3> members{1, 2, 3};

class TakingUpKeys : public ZmqNetwork {
 protected:
  void SetUp() override {
    for (const std::uint64_t member : members) nodes[member] = &net.start(member);
    announceAll();
  }

  std::string keyFile(std::uint64_t member) const {
    return (directory.path() / (std::to_string(member) + ".key")).string();
  }
  Options withKey(std::uint64_t member) const {
    return {{"key_file", keyFile(member)}, {"plain_peers", "true"}};
  }

  void stop(std::uint64_t member) {
    addresses[member] = nodes.at(member)->endpoint();
    net.destroy(*nodes.at(member));
    nodes.erase(member);
  }
  // It knows what the others knew of it before.
  Node& start(std::uint64_t member, const Options& options) {
    Node& node = net.start(member, contract::listeningOn(addresses.at(member), options));
    nodes[member] = &node;
    node.setPeers(records);
    return node;
  }
  Node& restartWithKey(std::uint64_t member) {
    stop(member);
    return start(member, withKey(member));
  }
  // What the log does: each node has told where it is and its key, and hears of the others'.
  void announceAll() {
    for (const auto& [member, node] : nodes) {
      const auto record = std::find_if(records.begin(), records.end(),
                                       [id = member](const PeerOf& peer) { return peer.member == id; });
      if (record == records.end())
        records.push_back(node->asPeer());
      else
        *record = node->asPeer();
    }
    for (const auto& [member, node] : nodes) node->setPeers(records);
  }
  void takeUpKeys() {
    for (const std::uint64_t member : members) restartWithKey(member);
    announceAll();
  }

  bool allHearEachOther() {
    return std::all_of(nodes.begin(), nodes.end(), [&](const auto& from) {
      return std::all_of(nodes.begin(), nodes.end(), [&](const auto& to) {
        return from.first == to.first || passes(*from.second, *to.second);
      });
    });
  }
  bool allTakeOnlyKeys() const {
    return std::all_of(nodes.begin(), nodes.end(), [](const auto& node) {
      const auto logged = node.second->host()->logged();
      return std::count(logged.begin(), logged.end(), "transport_plain_closed") == 1;
    });
  }
  // What the node was sent under another member's name, and took for its word.
  static bool believed(const Node& node, const std::string& word) {
    const auto received = node.received();
    return std::any_of(received.begin(), received.end(), [&](const Message& m) { return m.bytes == word; });
  }

  const test::TempDir directory;
  std::map<std::uint64_t, Node*> nodes;
  std::map<std::uint64_t, std::string> addresses;
  std::vector<PeerOf> records;
};

TEST_F(TakingUpKeys, DeliversMessagesWhileNodesGetKeysOneByOne) {
  ASSERT_TRUE(allHearEachOther());
  for (const std::uint64_t member : members) {
    restartWithKey(member);
    EXPECT_TRUE(allHearEachOther()) << "nobody knows the key of " << member << " yet";
    EXPECT_FALSE(allTakeOnlyKeys());
    announceAll();
    EXPECT_TRUE(allHearEachOther()) << "all know the key of " << member;
  }
  EXPECT_TRUE(allTakeOnlyKeys());
}

TEST_F(TakingUpKeys, AcceptsANodeThatReturnsWithoutAKey) {
  stop(3);
  restartWithKey(1);
  restartWithKey(2);
  announceAll();
  start(3, {});
  EXPECT_TRUE(allHearEachOther());
  restartWithKey(3);
  announceAll();
  EXPECT_TRUE(allHearEachOther());
  EXPECT_TRUE(allTakeOnlyKeys());
}

TEST_F(TakingUpKeys, AcceptsANodeThatReturnsWithAKey) {
  stop(3);
  restartWithKey(1);
  restartWithKey(2);
  announceAll();
  start(3, withKey(3));
  EXPECT_TRUE(allHearEachOther());
  announceAll();
  EXPECT_TRUE(allHearEachOther());
  EXPECT_TRUE(allTakeOnlyKeys());
}

TEST_F(TakingUpKeys, RefusesUnauthenticatedClientsOnceAllNodesHaveKeys) {
  takeUpKeys();
  ASSERT_TRUE(allHearEachOther());
  Node& closed = *nodes[2];
  std::vector<PeerOf> withNewcomer = records;
  withNewcomer.push_back({4, local(test::freePort()), ""});
  closed.setPeers(withNewcomer);  // opens nothing again
  const test::KeyPairText keys = test::newKeys();
  Stranger plain(closed.endpoint()),
      keyed(closed.endpoint(), "", {keys.publicKey, keys.secretKey, closed.key()});
  for (Stranger* stranger : {&plain, &keyed})
    EXPECT_FALSE(sends(*stranger, {frameBytes(3, 0, 1, 2, 9, 1, "lie")}, 300ms));
  EXPECT_FALSE(believed(closed, "lie"));
  EXPECT_TRUE(allHearEachOther());
}

TEST_F(TakingUpKeys, ClosesUnauthenticatedConnectionsOnceAllNodesHaveKeys) {
  Node& node = restartWithKey(1);
  Stranger stranger(node.endpoint());
  ASSERT_TRUE(sends(stranger, {frameBytes(3, 0, 2, 1, 9, 1, "anybody could say this")}));
  ASSERT_TRUE(net.until([&] { return believed(node, "anybody could say this"); }));
  EXPECT_THAT(node.host()->logged(), Contains("transport_plain_open"));
  restartWithKey(2);
  restartWithKey(3);
  announceAll();
  const std::vector<std::string> lie{frameBytes(3, 0, 2, 1, 9, 2, "lie")};
  ASSERT_TRUE(net.until([&] { return !stranger.send(lie); }));
  EXPECT_FALSE(sends(stranger, lie, 300ms));
  EXPECT_TRUE(allHearEachOther());
  EXPECT_FALSE(believed(node, "lie"));
}

TEST_F(TakingUpKeys, HalfAGreetingIsCutAfterTwoSecondsAndAForeignOneAtOnce) {
  Node& node = restartWithKey(1);
  std::vector<TcpStranger> silent;
  for (int i = 0; i < 100; ++i) {
    silent.emplace_back(portOf(node));
    if (i % 2 == 0) silent.back().send(std::string("\xFF\0\0\0\0\0\0\0\x01\x7F\x03\0NU", 14));
  }
  const auto begun = std::chrono::steady_clock::now();
  TcpStranger browser(portOf(node));
  browser.send("GET / HTTP/1.1\r\nHost: x\r\n\r\n");
  EXPECT_TRUE(net.until([&] { return browser.cutWithin(2); }, 1s));
  EXPECT_TRUE(allHearEachOther());
  for (TcpStranger& stranger : silent) EXPECT_TRUE(net.until([&] { return stranger.cutWithin(2); }, 5s));
  EXPECT_GT(std::chrono::steady_clock::now() - begun, 1500ms);
}

TEST_F(TakingUpKeys, DeliversLargeMessagesWhileOnlySomeNodesHaveKeys) {
  Node &keyed = restartWithKey(1), &alsoKeyed = restartWithKey(2), &plain = *nodes[3];
  announceAll();
  const std::string large(8 << 20, 'z');
  ASSERT_TRUE(net.until([&] { return keyed.sees(2) && plain.sees(1); }));
  ASSERT_EQ(plain.send(1, large, CK_LANE_BULK), CK_OK);
  ASSERT_EQ(keyed.send(2, large, CK_LANE_BULK), CK_OK);
  const auto hasIt = [&](const Node& node) { return node.stats().received_bytes >= large.size(); };
  ASSERT_TRUE(net.until([&] { return hasIt(keyed) && hasIt(alsoKeyed); }, 30s));
  EXPECT_TRUE(believed(keyed, large) && believed(alsoKeyed, large));
}

TEST_F(TakingUpKeys, ANodeThatLostItsKeyFileIsHeardOnceTheOthersKnowItsNewOne) {
  takeUpKeys();
  const std::string lost = nodes[2]->key();
  stop(2);
  std::filesystem::remove(keyFile(2));
  Node& node = start(2, withKey(2));
  EXPECT_NE(node.key(), lost);
  ASSERT_TRUE(net.until([&] { return !node.news().empty(); }));
  EXPECT_EQ(node.news().front().status, CK_DENIED);
  announceAll();
  EXPECT_TRUE(allHearEachOther());
}

TEST_F(TakingUpKeys, ANewNodeIsReachedByALeaderThatItDoesNotKnowYet) {
  takeUpKeys();
  Node &leader = *nodes[1], &joiner = net.start(4, withKey(4));
  leader.setPeers({records[0], joiner.asPeer()});
  ASSERT_TRUE(net.until([&] { return leader.sees(4); }));
  joiner.setPeers({records[0]});
  Stranger liar(joiner.endpoint());
  ASSERT_TRUE(sends(liar, {frameBytes(3, 0, 1, 4, 9, 1, "I am the leader")}));
  EXPECT_TRUE(passes(leader, joiner));
  EXPECT_TRUE(net.until([&] { return joiner.stats().dropped > 0; }));
  EXPECT_FALSE(believed(joiner, "I am the leader"));
  joiner.setPeers({records[0], joiner.asPeer()});
  EXPECT_TRUE(passes(leader, joiner));
  const std::vector<std::string> hello{frameBytes(1, 0, 77, 4, 9, 1)};
  ASSERT_TRUE(net.until([&] { return !liar.send(hello); })) << "its connection ends";
  EXPECT_FALSE(sends(liar, hello, 300ms)) << "a member does not even answer";
}

TEST_F(TakingUpKeys, NamesTheMissingSettingWhenANodeRestartsWithoutItsKey) {
  takeUpKeys();
  stop(3);
  Node& node = start(3, {});
  ASSERT_TRUE(net.until([&] { return !node.news().empty(); }));
  EXPECT_EQ(node.news().front().status, CK_INVALID);
  EXPECT_THAT(node.news().front().why, HasSubstr("cluster.secret_file"));
  EXPECT_FALSE(node.sees(1));
}

}  // namespace
}  // namespace clusterkit::zmq
