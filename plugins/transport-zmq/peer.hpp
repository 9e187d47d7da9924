// One declared peer as the loop and libzmq's thread share it: only numbers, all atomic.
#pragma once

#include <clusterkit/transport.h>

#include <array>
#include <cstdint>
#include <memory>

#include "net/lane_credit.hpp"
#include "net/peer_counters.hpp"
#include "settings.hpp"
#include "waker.hpp"

namespace clusterkit::zmq {

using net::LaneCredit;
using net::PeerCounters;

struct Peer {
  Peer(std::uint64_t id, const Settings& settings, std::shared_ptr<Waker> wake)
      : member(id),
        credit{LaneCredit(settings.queueBytes[CK_LANE_CONTROL]), LaneCredit(settings.queueBytes[CK_LANE_LOG]),
               LaneCredit(settings.queueBytes[CK_LANE_BULK])},
        waker(std::move(wake)) {}

  const std::uint64_t member;
  PeerCounters counters;
  std::array<LaneCredit, CK_LANE_COUNT> credit;
  const std::shared_ptr<Waker> waker;  // told when a starved lane has room again
};

}  // namespace clusterkit::zmq
