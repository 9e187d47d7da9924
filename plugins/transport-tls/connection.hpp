// One dialled or accepted TCP connection that carries frames over TLS.
//
// A function that throws Error has found the connection to be of no more use:
//   CK_UNAVAILABLE  the other end is gone or silent
//   CK_DENIED       one end does not accept the other
//   CK_IO           this process lacks descriptors or memory
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "frame.hpp"
#include "net/socket.hpp"
#include "wiring.hpp"

namespace clusterkit::tls_transport {

// The time limit from the first packet to the other end's greeting, in nanoseconds.
inline constexpr std::uint64_t kGreetingTime = 5 * kSecond;

// Runs on the node loop. The wiring must outlive it.
class Connection {
 public:
  Connection(Wiring& wiring, net::Socket accepted);
  // Starts to connect, without waiting.
  Connection(Wiring& wiring, const net::SocketAddress& to);

  // Sets the callback for socket events. It must call receive() and then flush().
  void onReady(Poller::Ready ready) { watch_.onReady(std::move(ready)); }
  // Advances the connect and the handshake, reads a bounded amount, and passes the frames to `handler`.
  void receive(FrameReader::Handler& handler);

  bool connecting() const { return connecting_; }  // TCP is not connected yet.
  bool hungUp() const;                             // The other side has closed, even if data is left to read.
  // Returns the name in the other end's certificate. It is empty during the handshake.
  const std::string& name() const { return shown_.name; }
  bool hasName(const std::string& wanted) const { return shown_.has(wanted); }
  // Returns whether both certificates have the same names, in any order.
  bool hasSameHolderAs(const Connection& other) const {
    return hasName(other.name()) && std::ranges::is_permutation(shown_.aliases, other.shown_.aliases);
  }
  std::uint64_t age() const { return wiring_.host.now() - began_; }  // In nanoseconds.

  // Queues frames for flush(). Call it only after the handshake.
  void stage(std::string frames);
  bool drained() const { return staged_.empty(); }
  // Writes a bounded amount. With `more`, the caller has further frames, and its callback runs when the
  // socket is writable.
  void flush(bool more = false);

  // Throws if the other end's certificate has expired, or if reloaded CAs no longer trust it. The second
  // check is expensive: it decrements `checksLeft`, and is left to a later call if that is 0.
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
  std::size_t written_ = 0;  // The number of bytes of staged_ that are written.
};

}  // namespace clusterkit::tls_transport
