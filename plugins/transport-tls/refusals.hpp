// Connections and messages that were refused: all are counted, and logged when their count doubles. Everything [loop].
#pragma once

#include <array>
#include <clusterkit/plugin.hpp>
#include <cstdint>
#include <string>

namespace clusterkit::tls_transport {

enum class Refusal : std::uint8_t {
  Unauthorized,  // a connection without a trusted certificate, or without a greeting
  Crowded,       // a connection that had to make room
  Early,         // a message before this node has peers
  Stranger,      // a message of a node that is no peer
  Impostor,      // a message in a peer's name, with another certificate
  Oversized
};

class Refusals {
 public:
  explicit Refusals(Host host) : host_(host) {}
  void note(Refusal refusal, std::uint64_t claimedMember, const std::string& why);

 private:
  const Host host_;
  std::array<std::uint64_t, static_cast<std::size_t>(Refusal::Oversized) + 1> counts_{};
};

}  // namespace clusterkit::tls_transport
