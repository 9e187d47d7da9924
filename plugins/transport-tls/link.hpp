// The outgoing path to one declared peer: an outbox and a connection for each lane. The peer is up while the
// control connection is. The other lanes connect with their first message. When one connection fails, all are
// closed.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "dialer.hpp"
#include "outbox.hpp"

namespace clusterkit::tls_transport {

// Runs on the node loop. The wiring must outlive it. Failures are reported through Upcalls.
class Link {
 public:
  Link(Wiring& wiring, std::uint64_t member);
  ~Link();
  Link(const Link&) = delete;
  Link& operator=(const Link&) = delete;

  // Sets the peer's endpoint, name and flags. Reconnects if the endpoint or the name has changed.
  void declare(const ck_peer& peer);
  // Drops the queued messages of a peer that is being removed.
  void abandon();
  // Returns the name that the peer's certificate must have. If it is empty, the cluster knows none, and no
  // connection is accepted as this peer.
  const std::string& name() const { return name_; }
  net::PeerCounters& counters() { return counters_; }

  // Queues a message of `bytes` bytes for flush(), or drops it if it has expired. Returns false if the lane
  // is full.
  bool send(const ck_message& message, std::size_t bytes, std::uint64_t now);
  void flush();

  // Drops expired messages, closes an idle on-demand link, and pings the peer. Call it at each heartbeat
  // interval.
  void beat();
  // Closes the link if Connection::checkTrust() fails for one of its connections.
  void checkTrust(unsigned& checksLeft);
  // Dials or pings at once. Call it when the peer has just connected to this node.
  void hurry();

 private:
  struct Lane {
    Outbox outbox;
    std::unique_ptr<Outbound> outbound = {};
  };

  bool isUp() const { return lanes_[CK_LANE_CONTROL].outbound != nullptr; }
  bool isWanted(std::uint64_t now) const;
  void aim(const std::string& endpoint);
  void connected(std::unique_ptr<Outbound> control);
  void attach(std::uint32_t lane, std::unique_ptr<Outbound> outbound);
  void write(std::uint32_t lane);
  template <class Step>
  void whileUp(Step step);
  void close(const std::optional<Error>& why);
  void reportRefusal(const Error& why);
  void reportWritable(std::uint32_t lane);

  Wiring& wiring_;
  const std::uint64_t member_;
  net::PeerCounters& counters_;
  std::array<Lane, CK_LANE_COUNT> lanes_;
  std::optional<std::string> endpoint_;
  std::string name_;
  std::optional<Dialer> dialer_;  // Unset if the declared endpoint or name is unusable.
  bool onDemand_ = false;
  std::uint64_t wantedUntil_ = 0;  // An on-demand link stays open at least until this time.
  std::string reportedRefusal_;
};

using Links = std::map<std::uint64_t, Link>;  // by member

}  // namespace clusterkit::tls_transport
