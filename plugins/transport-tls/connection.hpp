// One TCP connection with TLS and frames on it, dialled or accepted. Everything [loop].
//
// A function that throws Error has found the connection to be of no more use:
//   CK_UNAVAILABLE  the other end is gone or silent
//   CK_DENIED       one end does not accept the other
//   CK_IO           this process lacks descriptors or memory
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "frame.hpp"
#include "net/socket.hpp"
#include "wiring.hpp"

namespace clusterkit::tls_transport {

// From the first packet to the other end's greeting.
inline constexpr std::uint64_t kGreetingTime = 5 * kSecond;

class Connection {
 public:
  Connection(Wiring& wiring, net::Socket accepted);
  Connection(Wiring& wiring, const net::SocketAddress& to);

  // `ready` is to call receive(), then flush().
  void onReady(Poller::Ready ready) { watch_.onReady(std::move(ready)); }
  // Takes the connection as far as it can go now, and reads a bounded amount.
  void receive(FrameReader::Handler& handler);

  bool connecting() const { return connecting_; }  // TCP has no connection yet
  bool hungUp() const;                             // the other side has closed, whatever is left to read
  const std::string& name() const {
    return shown_.name;
  }  // in the other end's certificate; empty in the handshake
  std::uint64_t age() const { return wiring_.host.now() - began_; }

  void stage(std::string frames);  // after the handshake
  bool drained() const { return staged_.empty(); }
  // Writes a bounded amount. `more`: the caller has further frames, and wants to be called when there is room.
  void flush(bool more = false);

  // Throws when the other end's certificate has expired, or the authorities no longer vouch for it. The second check
  // takes time, and one of `checksLeft`; without one it is left to a later call.
  void checkTrust(unsigned& checksLeft);

 private:
  void finishConnecting();
  [[noreturn]] void fail() const;

  Wiring& wiring_;
  const net::Socket socket_;
  Poller::Watch watch_;
  std::shared_ptr<const tls::Context> trustedBy_;
  tls::Stream stream_;
  const std::uint64_t began_;
  bool connecting_ = false;
  tls::Identity shown_;
  FrameReader reader_;
  std::string staged_;
  std::size_t written_ = 0;  // of staged_
};

}  // namespace clusterkit::tls_transport
