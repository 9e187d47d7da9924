// What the parts of an exchange share: the context, who we are, and what is to be told. [loop]
#pragma once

#include <clusterkit/transport.hpp>

#include <array>
#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <variant>
#include <vector>
#include <zmq.hpp>

#include "security/key_rules.hpp"

namespace clusterkit::zmq {

// Collected while sockets are served, told afterwards (io_loop.hpp).
struct Received {
  std::uint64_t from;
  std::uint32_t lane;
  Buffer message;
};
struct PeerChanged {
  std::uint64_t member;
  bool up;
  ck_status status;  // why it is down
  std::string why;
};
struct LaneWritable {
  std::uint64_t member;
  std::uint32_t lane;
};
struct AddressNeeded {  // the name behind an endpoint should be looked up (again)
  std::uint64_t member;
};
using Upcall = std::variant<Received, PeerChanged, LaneWritable, AddressNeeded>;

// Frames that were refused, by reason. Logged when a counter doubles, so a flood costs few lines. `early`: this node has no
// peers yet. When it joins a cluster, the leader speaks to it before it knows the leader, and sends everything again.
enum class Refusal : std::uint8_t { malformed, stranger, early, misrouted, stale, overflow, unauthorized };

class Refusals {
 public:
  Refusals(Host host, std::shared_ptr<std::atomic<std::uint64_t>> total)
      : host_(host), total_(std::move(total)) {}
  void note(Refusal reason, std::uint64_t claimedMember);
  void noteLost(std::uint64_t messages);  // gaps in what peers sent us

 private:
  Host host_;
  std::array<std::uint64_t, 7> count_{};
  const std::shared_ptr<std::atomic<std::uint64_t>> total_;  // outlives us: stats may be asked at any time
};

struct Wiring {
  Wiring(Host h, const Settings& s, const KeyRules& r, std::shared_ptr<std::atomic<std::uint64_t>> refused)
      : host(h), settings(s), keyRules(r), refusals(h, std::move(refused)) {}

  Host host;
  const Settings& settings;
  const KeyRules& keyRules;
  // A peer takes up to five. libzmq allocates 12 bytes for each that there may be; by itself it allows 1,023.
  static constexpr int mostSockets = 16'383;
  ::zmq::context_t context{1, mostSockets};
  std::uint64_t localMember = 0;
  Refusals refusals;
  std::vector<Upcall> upcalls;
  std::uint64_t monitors = 0;  // gives each its own name
  std::uint64_t dealers = 0;   // ever made
  std::uint64_t routers = 0;

  std::uint64_t randomNumber() const {
    std::uint64_t n = 0;
    host.random(&n, sizeof n);
    return n;
  }
};

}  // namespace clusterkit::zmq
