// Counts refused connections and messages, and logs each kind whenever its count has doubled.
#pragma once

#include <array>
#include <clusterkit/plugin.hpp>
#include <cstdint>
#include <string>

namespace clusterkit::tls_transport {

enum class Refusal : std::uint8_t {
  Unauthorized,  // a connection without a trusted certificate, or without a greeting
  Crowded,       // a connection that was evicted, or could not be set up
  Early,         // a message before this node has peers
  Stranger,      // a message from a node that is not a peer
  Impostor,      // a message in a peer's name, with another certificate
  Oversized
};

// Runs on the node loop.
class Refusals {
 public:
  explicit Refusals(Host host) : host_(host) {}
  // Records a refusal. `claimedMember` is the id that the caller has named, or 0.
  void note(Refusal refusal, std::uint64_t claimedMember, const std::string& why);

 private:
  const Host host_;
  std::array<std::uint64_t, static_cast<std::size_t>(Refusal::Oversized) + 1> counts_{};
};

}  // namespace clusterkit::tls_transport
