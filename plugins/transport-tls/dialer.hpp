// Makes the control connection to one peer, in rounds until one succeeds. A round tries each address of the peer: the
// next one after a failure or after 250 ms, while those before it go on (RFC 8305). Everything [loop].
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "net/pool_resolver.hpp"
#include "outbound.hpp"

namespace clusterkit::tls_transport {

class Dialer {
 public:
  // Neither function destroys the dialer.
  struct Outcomes {
    std::function<void(std::unique_ptr<Outbound>)> connected;  // the dialer has stopped
    std::function<void(const Error&)> refused;  // a round has met what an operator has to mend; it goes on
  };

  Dialer(Wiring& wiring, Address endpoint, Addressee peer, Outcomes outcomes);

  bool active() const { return timer_.running(); }
  void start();
  void startAfterPause();
  void hurry();  // there is reason to think that the peer is back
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
  std::size_t next_ = 0;  // of addresses_
  std::vector<std::unique_ptr<Outbound>> attempts_;
  std::optional<Error> refusal_;  // of this round
  Timer timer_;
  net::PoolResolver resolver_;
  std::uint64_t lookUpAt_ = 0;  // the earliest time for another look-up
};

}  // namespace clusterkit::tls_transport
