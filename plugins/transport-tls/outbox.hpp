// The messages that wait for one lane of one peer, bounded in bytes. Time is an argument. Everything [loop].
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <utility>

#include "frame.hpp"
#include "net/lane_credit.hpp"
#include "net/peer_counters.hpp"

namespace clusterkit::tls_transport {

class Outbox {
 public:
  Outbox(std::uint64_t limit, net::PeerCounters& counters) : credit_(limit), counters_(counters) {}

  // False: it is full, until takeRefilled(). `bytes`: of all parts of the message.
  bool add(const ck_message& message, std::size_t bytes);
  bool empty() const { return waiting_.empty(); }

  // The frames for one write: one large message, or many small ones. They count as sent. Expired ones are dropped.
  std::string takeBatch(std::uint64_t now);
  void dropExpired(std::uint64_t now);
  void dropAll();

  // True once after add() has failed, when there is room again.
  bool takeRefilled() { return credit_.takeRefilled(); }

 private:
  struct Waiting {
    std::string frame;
    std::uint64_t expiresAt;
  };
  void release(const Waiting& message);

  net::LaneCredit credit_;
  net::PeerCounters& counters_;
  std::deque<Waiting> waiting_;
  std::uint64_t noneExpiresBefore_ = 0;
};

}  // namespace clusterkit::tls_transport
