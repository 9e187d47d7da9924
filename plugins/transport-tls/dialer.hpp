// Establishes the control connection to one peer, in rounds until one succeeds. A round tries each address of
// the peer. It starts the next attempt after a failure or after 250 ms, while the earlier attempts continue
// (RFC 8305).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "net/pool_resolver.hpp"
#include "outbound.hpp"

namespace clusterkit::tls_transport {

// Runs on the node loop. The wiring must outlive it.
class Dialer {
 public:
  // Neither callback may destroy the dialer.
  struct Outcomes {
    std::function<void(std::unique_ptr<Outbound>)> connected;  // The dialer has stopped when this is called.
    // Reports a failure that an operator has to fix. The dialer keeps trying.
    std::function<void(const Error&)> refused;
  };

  Dialer(Wiring& wiring, Address endpoint, Addressee peer, Outcomes outcomes);

  bool active() const { return timer_.running(); }
  void start();
  void startAfterPause();  // The pause is 50 to 100 ms.
  // Ends the pause between two rounds, because the peer is probably back.
  void hurry();
  void stop();

 private:
  void step();
  void beginNext();
  void endRound();
  void advance(Outbound& attempt);
  void note(const Error& failure);
  void lookUp();
  std::uint64_t pause() const;

  Wiring& wiring_;
  const Address endpoint_;
  const Addressee peer_;
  const Outcomes outcomes_;
  std::vector<net::SocketAddress> addresses_;
  std::size_t next_ = 0;  // The index of the next address to try.
  std::vector<std::unique_ptr<Outbound>> attempts_;
  std::optional<Error> refusal_;  // The last refusal in this round.
  Timer timer_;
  net::PoolResolver resolver_;
  std::uint64_t lookUpAt_ = 0;  // the earliest time for another look-up
};

}  // namespace clusterkit::tls_transport
