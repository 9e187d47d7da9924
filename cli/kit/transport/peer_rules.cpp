// Rules about which peers a transport sends to and receives from.
#include <chrono>
#include <filesystem>
#include <optional>
#include <string>
#include <utility>

#include "cli/kit/transport/transport_node.hpp"
#include "cli/kit/transport/transport_rules.hpp"

namespace clusterkit::kit::transport_rules {
namespace {

// Sends in both directions for a while, and fails if one of these messages arrives.
void expectSilence(Trial& trial, TransportNode& one, TransportNode& other, const std::string& who) {
  for (int round = 0; round < 10; ++round) {
    for (std::uint32_t lane = 0; lane < CK_LANE_COUNT; ++lane) {
      const std::uint64_t soon = trial.loop().in(std::chrono::seconds(1));
      one.send(other.member(), lane, {"unwanted"}, soon);
      other.send(one.member(), lane, {"unwanted"}, soon);
    }
    trial.loop().runFor(std::chrono::milliseconds(50));
    for (std::uint32_t lane = 0; lane < CK_LANE_COUNT; ++lane) {
      if (one.got(other.member(), lane, "unwanted")) breach("recv gave a message from " + who);
      if (other.got(one.member(), lane, "unwanted")) breach("a message was sent to " + who);
    }
  }
}

void reachEachOther(TransportNode& one, TransportNode& other) {
  one.reach(other);
  other.reach(one);
}

}  // namespace

void peers(Trial& trial) {
  Pair pair(trial);
  TransportNode &a = pair.a, &b = pair.b;
  TransportNode c(trial, pair.ledger, {.node = 3});
  runCase(
      [&] { checkStatus(a.send(c.member(), CK_LANE_LOG, {"to nobody"}), CK_OK, "send to an unknown peer"); });
  a.setPeers({c.asPeer(), a.asPeer()});
  c.setPeers({a.asPeer()});
  reachEachOther(a, c);
  if (c.got(a.member(), CK_LANE_LOG, "to nobody")) breach("a message to an unknown peer was not dropped");
  runCase([&] { expectSilence(trial, a, b, "a peer that had been removed"); });
  pair.ledger.reconnects = true;
  a.setPeers({b.asPeer(), c.asPeer()});
  const Circumstance after("after a removed peer was named again");
  runCase([&] { reachEachOther(a, b); });
  reachEachOther(a, c);
}

// The node restarts with its directory, and so with its key. Port 0 gives it another endpoint, unless it
// accepts the old one as `listen`.
void restart(Trial& trial) {
  Ledger ledger{.records = {}, .reconnects = true};
  TransportNode a(trial, ledger, {.node = 1});
  const std::filesystem::path directory = trial.newDirectory();
  std::string endpoint;
  for (int start = 1; start <= 4; ++start) {
    const Circumstance after("after start " + std::to_string(start) + " of member 2");
    std::optional<TransportNode> b;
    if (start % 2 == 0)
      b.emplace(
          trial, ledger,
          TransportNode::Plan{
              .node = 2, .directory = directory, .settings = {{"listen", endpoint}}, .mayRefuse = true});
    TransportNode& again =
        b && b->started() ? *b
                          : b.emplace(trial, ledger, TransportNode::Plan{.node = 2, .directory = directory});
    if (std::exchange(endpoint, again.endpoint()) != again.endpoint()) a.setPeers({again.asPeer()});
    again.setPeers({a.asPeer()});
    runCase([&] { reachEachOther(a, again); });
  }
}

void upAndDown(Trial& trial) {
  Pair pair(trial);
  trial.loop().expect([&] { return pair.a.seesUp(pair.b.member()) && pair.b.seesUp(pair.a.member()); },
                      "the upcall peer to tell that a peer is up, whose messages arrive");
  pair.b.stop();
  trial.loop().expect([&] { return !pair.a.seesUp(pair.b.member()); },
                      "the upcall peer to tell that a stopped peer is down");
}

void onDemand(Trial& trial) { const Pair pair(trial, nullptr, 1, CK_PEER_ON_DEMAND); }

// The real member is stopped first, so that only the key keeps the impostor out.
void wrongKey(Trial& trial) {
  Pair pair(trial);
  auto& [ledger, a, b] = pair;
  const auto& wrong = trial.conditions().wrongKey;
  if (wrong.empty() && b.key().empty())
    skip(
        "the transport tells no key with these options; give it keys by --set, or name a wrong one by "
        "--wrong-key");
  b.stop();
  ledger.reconnects = true;
  TransportNode impostor(trial, ledger,
                         {.node = 3, .member = b.member(), .settings = wrong, .mayRefuse = true});
  if (!impostor.started()) {
    const std::string why = "member 2 does not start with a wrong key: " + impostor.refusal();
    conclude(wrong.empty() ? Outcome::Skipped : Outcome::Unusable, why);
  }
  if (wrong.empty() && impostor.key() == b.key())
    skip("all nodes have the same key; give each its own by --set, or name a wrong one by --wrong-key");
  impostor.setPeers({a.asPeer()});
  runCase([&] { expectSilence(trial, pair.a, impostor, "a node with a wrong key"); });

  const Circumstance after("after the node with the wrong key took the member's endpoint");
  ck_peer moved = impostor.asPeer();
  moved.public_key = b.asPeer().public_key;
  a.setPeers({moved});
  expectSilence(trial, a, impostor, "a node with a wrong key");
}

}  // namespace clusterkit::kit::transport_rules
