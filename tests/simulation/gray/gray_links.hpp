// The links of a gray run. They behave like the transports' TCP connections: each lane of each direction
// delivers in order, so a retransmitted packet delays all messages behind it. The object routes all messages
// of the Network for as long as it exists.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <utility>

#include "simulation/cluster.hpp"

namespace clusterkit::sim {

class GrayLinks {
 public:
  // A larger message does not fit into one packet.
  static constexpr std::size_t kPacketBytes = 1400;

  // The faults of one direction of one link.
  struct Faults {
    Duration delay{};
    std::uint32_t lossPercent = 0;  // Lost packets are sent again.
    bool cut = false;
    bool losesLarge = false;
    bool blocksLane = false;  // After a large message is lost, its lane delivers nothing more.
  };

  GrayLinks(Cluster& cluster, Dice& dice);
  ~GrayLinks();
  GrayLinks(const GrayLinks&) = delete;
  GrayLinks& operator=(const GrayLinks&) = delete;

  Faults& faults(MemberId from, MemberId to) { return links_[{from, to}].faults; }
  void heal() { links_.clear(); }

 private:
  struct LaneState {
    MonotonicTime lastArrival{};
    bool blocked = false;
  };
  struct Link {
    Faults faults;
    std::array<LaneState, 3> lanes;
  };

  std::optional<MonotonicTime> arrival(Link& link, std::uint32_t lane, std::size_t bytes);

  Cluster& cluster_;
  Dice& dice_;
  std::map<std::pair<MemberId, MemberId>, Link> links_;
};

}  // namespace clusterkit::sim
