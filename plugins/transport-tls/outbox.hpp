// The queued messages for one lane of one peer, bounded in bytes.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <utility>

#include "frame.hpp"
#include "net/lane_credit.hpp"
#include "net/peer_counters.hpp"

namespace clusterkit::tls_transport {

// Runs on the node loop, and reads no clock. The counters must outlive it.
class Outbox {
 public:
  Outbox(std::uint64_t limit, net::PeerCounters& counters) : credit_(limit), counters_(counters) {}

  // Copies a message whose parts have `bytes` bytes in total. Returns false if the outbox is full;
  // takeRefilled() tells when to try again.
  bool add(const ck_message& message, std::size_t bytes);
  bool empty() const { return waiting_.empty(); }

  // Removes and returns the frames for one write: one large message, or many small ones. They are counted as
  // sent. Expired messages are dropped.
  std::string takeBatch(std::uint64_t now);
  void dropExpired(std::uint64_t now);
  void dropAll();

  // Returns true once when there is space again after add() has failed.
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
