// Rules about the messages between two transports.
#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <vector>

#include "cli/kit/transport/transport_node.hpp"
#include "cli/kit/transport/transport_rules.hpp"

namespace clusterkit::kit::transport_rules {
namespace {

constexpr std::uint64_t kLargestTried = 256 << 20;

std::uint64_t maxMessageOf(TransportNode& node) {
  const InCall call("max_message");
  const std::uint64_t most = node.table().max_message(node.instance().self());
  if (most < 1024) fail("max_message returned " + std::to_string(most) + " bytes");
  return most;
}

// Returns parts of `size` bytes in total, which all point into `block`.
std::vector<std::string_view> partsOf(std::string_view block, std::uint64_t size) {
  std::vector<std::string_view> parts;
  for (; size > 0; size -= parts.back().size()) parts.push_back(block.substr(0, size));
  return parts;
}

// A message that was sent more than once may arrive at the position of any of its copies.
void expectOrder(const Pair& pair, const TransportNode& receiver) {
  std::array<std::uint64_t, CK_LANE_COUNT> last{};
  for (const Parcel& parcel : receiver.arrivals()) {
    const Ledger::Record& record = pair.ledger.records.at(parcel);
    if (record.sent > 1) continue;
    if (record.number < last.at(parcel.lane) && !pair.ledger.reconnects)
      breach("on lane " + std::to_string(parcel.lane) + " a message arrived after one that was sent later");
    last.at(parcel.lane) = record.number;
  }
}

ck_peer_stats statsOf(TransportNode& node, const TransportNode& peer) {
  ck_peer_stats counted{};
  counted.size = sizeof counted;
  const InCall call("stats");
  expectStatus(node.table().stats(node.instance().self(), peer.member(), &counted), CK_OK, "stats of a peer");
  return counted;
}

}  // namespace

void messages(Trial& trial) {
  Pair pair(trial);
  const std::uint64_t most = maxMessageOf(pair.a);
  std::uint32_t lane = 0;
  for (const std::uint64_t size : {0u, 1u, 29u, 4096u, 8193u, 65'536u, 300'000u, 5u})
    runCase([&] {
      const std::string bytes = trial.random().bytes(std::min(size, most));
      pair.a.deliver(pair.b, lane, {bytes});
      lane = (lane + 1) % CK_LANE_COUNT;
      pair.b.deliver(pair.a, lane, {bytes});
    });
  const std::string body = trial.random().bytes(1000);
  pair.a.deliver(pair.b, CK_LANE_BULK, {"head", body, "", "tail"});
}

void order(Trial& trial) {
  Pair pair(trial);
  for (int i = 0; i < 1500; ++i) {
    const auto lane = static_cast<std::uint32_t>(trial.random().below(CK_LANE_COUNT));
    const std::string bytes = std::to_string(i) + " " + trial.random().bytes(trial.random().below(1000));
    pair.a.send(pair.b.member(), lane, {bytes});
    if (i % 3 == 0) pair.b.send(pair.a.member(), lane, {bytes});
    if (i % 100 == 0) trial.loop().runFor(std::chrono::milliseconds(1));
  }
  pair.a.reach(pair.b);
  pair.b.reach(pair.a);
  if (pair.ledger.reconnects) skip("the transport told that a peer was down, and promises no order then");
  expectOrder(pair, pair.a);
  expectOrder(pair, pair.b);
}

void largest(Trial& trial) {
  Pair pair(trial);
  const std::uint64_t most = maxMessageOf(pair.a);
  if (most > kLargestTried) skip("max_message is above the 256MiB that the kit sends");
  const std::string block = trial.random().bytes((1 << 20) + 1);
  pair.a.deliver(pair.b, CK_LANE_BULK, partsOf(block, most));
}

void refusals(Trial& trial) {
  Pair pair(trial);
  runCase([&] {
    const std::uint64_t most = maxMessageOf(pair.a);
    if (most > kLargestTried) return;
    const std::string block(1 << 20, 'x');
    checkStatus(pair.a.send(pair.b.member(), CK_LANE_BULK, partsOf(block, most + 1)), CK_INVALID,
                "send of one byte more than max_message");
  });
  runCase([&] {
    checkStatus(pair.a.send(pair.b.member(), CK_LANE_COUNT, {"x"}), CK_INVALID, "send on an unknown lane");
  });
  runCase([&] {
    ck_peer nobody = pair.b.asPeer();
    nobody.member = 0;
    checkStatus(pair.a.table().set_peers(pair.a.instance().self(), &nobody, 1), CK_INVALID,
                "set_peers with the member 0");
  });
  pair.a.reach(pair.b);
}

// The loop does not run while the lane is being filled.
void backPressure(Trial& trial) {
  Pair pair(trial);
  const std::uint64_t to = pair.b.member();
  const std::string block =
      trial.random().bytes(std::min<std::uint64_t>(maxMessageOf(pair.a) - 20, 512 << 10));
  ck_status status = CK_OK;
  std::uint64_t sent = 0;
  const int before = pair.a.writables(to, CK_LANE_BULK);
  for (; status == CK_OK && sent * block.size() < 2 * kLargestTried; ++sent)
    status = pair.a.send(to, CK_LANE_BULK, {std::to_string(sent), block});
  if (status == CK_OK) skip("the lane took 512MiB and did not become full");
  expectStatus(status, CK_AGAIN, "send on a full lane");
  for (const std::uint32_t lane : {CK_LANE_CONTROL, CK_LANE_LOG})
    checkStatus(pair.a.send(to, lane, {"beside it"}), CK_OK,
                "send on lane " + std::to_string(lane) + ", while the bulk lane is full,");
  trial.loop().expect([&] { return pair.a.writables(to, CK_LANE_BULK) > before; },
                      "writable, after send had returned CK_AGAIN");
  pair.a.reach(pair.b);
  expectOrder(pair, pair.b);
}

void expiry(Trial& trial) {
  Pair pair(trial);
  for (std::uint32_t lane = 0; lane < CK_LANE_COUNT; ++lane)
    runCase([&] {
      checkStatus(pair.a.send(pair.b.member(), lane, {"expired"}, trial.loop().now() - 1'000'000), CK_OK,
                  "send of an expired message");
      trial.loop().retry(
          [&] { pair.a.send(pair.b.member(), lane, {"in time"}, trial.loop().in(std::chrono::hours(1))); },
          std::chrono::milliseconds(250), [&] { return pair.b.got(pair.a.member(), lane, "in time"); },
          "a message that expires in an hour");
      if (pair.b.got(pair.a.member(), lane, "expired"))
        breach("a message arrived that had expired before send");
    });
}

void stats(Trial& trial) {
  Pair pair(trial);
  const std::uint64_t count = pair.b.arrivals().size() + 10;
  for (int i = 0; i < 10; ++i) pair.a.deliver(pair.b, CK_LANE_LOG, {"counted " + std::to_string(i)});
  trial.loop().expect([&] { return statsOf(pair.a, pair.b).sent >= count; },
                      "stats to count " + std::to_string(count) + " messages as sent");
  trial.loop().expect([&] { return statsOf(pair.b, pair.a).received >= count; },
                      "stats to count " + std::to_string(count) + " messages as received");
}

}  // namespace clusterkit::kit::transport_rules
