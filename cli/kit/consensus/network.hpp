// The transport that the kit gives to the nodes of a consensus: it delays, loses and cuts, and keeps the order of each
// lane. [loop]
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

class Network {
 public:
  // One node's end, and the self of table().
  struct Port {
    Network& network;
    std::uint64_t member;
    bool plugged = true;
  };
  using Arrival =
      std::function<void(std::uint64_t from, std::uint64_t to, std::uint32_t lane, std::string bytes)>;

  Network(Loop& loop, std::uint64_t seed, Arrival arrival);
  ~Network();

  static const ck_transport_1& table();

  // Nobody is told. These members hear each other and nobody else; none: all hear all.
  void isolate(std::set<std::uint64_t> members) { island_ = std::move(members); }
  void lose(std::uint64_t percent) { loss_ = percent; }

 private:
  struct Calls;
  void carry(std::uint64_t from, const ck_message& message);

  Loop& loop_;
  Random random_;
  const Arrival arrival_;
  std::set<std::uint64_t> island_;
  std::uint64_t loss_ = 0, lastFlight_ = 0;
  std::map<std::uint64_t, std::uint64_t> flights_;  // their timers
  std::map<std::tuple<std::uint64_t, std::uint64_t, std::uint32_t>, std::uint64_t> lastArrival_;
};

}  // namespace clusterkit::kit
