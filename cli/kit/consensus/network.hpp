// The transport that the kit gives to the nodes of a consensus.
#pragma once

#include <clusterkit/transport.h>

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "cli/kit/harness/loop.hpp"
#include "cli/kit/harness/random.hpp"

namespace clusterkit::kit {

// Network delays and loses messages and partitions nodes, but keeps the order within each lane. Use it on the
// loop's thread. The Loop must outlive it.
class Network {
 public:
  // One node's end of the network. It is the `self` for the functions of table().
  struct Port {
    Network& network;
    std::uint64_t member;
    // While it is false, what the node sends is dropped.
    bool plugged = true;
  };
  using Arrival =
      std::function<void(std::uint64_t from, std::uint64_t to, std::uint32_t lane, std::string bytes)>;

  // `arrival` runs on the loop for each message that gets through.
  Network(Loop& loop, std::uint64_t seed, Arrival arrival);
  ~Network();

  static const ck_transport_1& table();

  // Partitions these members from the others, without telling any node. An empty set heals the partition.
  void isolate(std::set<std::uint64_t> members) { island_ = std::move(members); }
  // Drops this percentage of the messages, and gives the same percentage a longer delay.
  void lose(std::uint64_t percent) { loss_ = percent; }

 private:
  struct Calls;
  void carry(std::uint64_t from, const ck_message& message);

  Loop& loop_;
  Random random_;
  const Arrival arrival_;
  std::set<std::uint64_t> island_;
  std::uint64_t loss_ = 0, lastFlight_ = 0;
  std::map<std::uint64_t, std::uint64_t> flights_;  // Maps each message in flight to its timer.
  // The latest arrival time for each sender, receiver and lane.
  std::map<std::tuple<std::uint64_t, std::uint64_t, std::uint32_t>, std::uint64_t> lastArrival_;
};

}  // namespace clusterkit::kit
