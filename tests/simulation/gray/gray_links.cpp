#include "simulation/gray/gray_links.hpp"

#include <algorithm>

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

// The next heartbeat reveals the first loss. After that, Linux waits for its retransmission timeout, which
// doubles. The last attempt always succeeds, so that the delay is bounded.
constexpr std::array<Duration, 4> kRetransmissions = {50ms, 200ms, 400ms, 800ms};

}  // namespace

GrayLinks::GrayLinks(Cluster& cluster, Dice& dice) : cluster_(cluster), dice_(dice) {
  cluster_.network().route = [this](MemberId from, MemberId to, std::uint32_t lane, std::size_t bytes) {
    return arrival(links_[{from, to}], lane, bytes);
  };
}

GrayLinks::~GrayLinks() { cluster_.network().route = nullptr; }

std::optional<MonotonicTime> GrayLinks::arrival(Link& link, std::uint32_t lane, std::size_t bytes) {
  const Faults& faults = link.faults;
  LaneState& state = link.lanes.at(lane);
  if (faults.cut || state.blocked) return std::nullopt;
  if (faults.losesLarge && bytes > kPacketBytes) {
    state.blocked = faults.blocksLane;
    return std::nullopt;
  }
  const LinkFaults healthy;
  Duration delay = faults.delay + dice_.between(healthy.delayMin, healthy.delayMax);
  for (const Duration wait : kRetransmissions) {
    if (!dice_.chance(faults.lossPercent)) break;
    delay += wait;
  }
  state.lastArrival = std::max(state.lastArrival, cluster_.scheduler().now() + delay);
  return state.lastArrival;
}

}  // namespace clusterkit::sim
