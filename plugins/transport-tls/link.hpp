// This node's way to one declared peer: for each lane an outbox and a connection. The peer is up while the control
// connection is; the other lanes connect with their first message. When one connection fails, all end. Everything [loop].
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

class Link {
 public:
  Link(Wiring& wiring, std::uint64_t member);
  ~Link();
  Link(const Link&) = delete;
  Link& operator=(const Link&) = delete;

  void declare(const ck_peer& peer);
  void abandon();  // it is no peer any more
  // In the peer's certificate; empty: the cluster knows none, and nobody is heard as this peer.
  const std::string& name() const { return name_; }
  net::PeerCounters& counters() { return counters_; }

  // False: the lane is full. Nothing is written before flush().
  bool send(const ck_message& message, std::size_t bytes, std::uint64_t now);
  void flush();

  void beat();  // at each heartbeat interval
  void checkTrust(unsigned& checksLeft);
  void hurry();  // the peer has just connected to this node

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
  void tellRefusal(const Error& why);
  void tellRoom(std::uint32_t lane);

  Wiring& wiring_;
  const std::uint64_t member_;
  net::PeerCounters& counters_;
  std::array<Lane, CK_LANE_COUNT> lanes_;
  std::optional<std::string> endpoint_;
  std::string name_;
  std::optional<Dialer> dialer_;  // nothing: the peer cannot be dialled as it was declared
  bool onDemand_ = false;
  std::uint64_t wantedUntil_ = 0;  // on demand
  std::string toldRefusal_;
};

using Links = std::map<std::uint64_t, Link>;  // by member

}  // namespace clusterkit::tls_transport
