// Connects to a host that may have several addresses, some of them unreachable (Happy Eyeballs, RFC 8305).
#pragma once

#include <chrono>
#include <deque>
#include <stdexcept>
#include <string>
#include <vector>

#include "net/cancellation.hpp"
#include "net/socket.hpp"

namespace clusterkit::net {

// Returns the addresses in the order of the attempts. The two families alternate, and each keeps its given
// order.
std::vector<SocketAddress> byTurns(const std::vector<SocketAddress>& preferred);

// ConnectError means that no address accepted a connection, so nothing was sent.
class ConnectError : public std::runtime_error {
 public:
  ConnectError(int error, const std::string& message) : std::runtime_error(message), error_(error) {}
  // Returns the errno of the last address that failed. ETIMEDOUT means that it did not respond in time.
  int error() const { return error_; }

 private:
  int error_;
};

// Connecting tries IPv6 and IPv4 addresses alternately. It starts the next attempt when one fails or after
// 250 ms, and earlier attempts continue. Use it from one thread.
class Connecting {
 public:
  // `timeout` limits the attempt at each address.
  Connecting(const std::vector<SocketAddress>& addresses, std::chrono::milliseconds timeout);

  // Blocks until a connection is established, and returns it as a blocking socket. A caller that cannot use
  // it may call again for the next one. Throws ConnectError if no address is left, or whatever `cancellation`
  // throws.
  Socket next(const Cancellation& cancellation);

 private:
  using Clock = std::chrono::steady_clock;
  struct Attempt {
    Socket socket;
    SocketAddress to;
    Clock::time_point giveUpAt;
  };

  void begin(Clock::time_point now);
  void failed(const SocketAddress& to, int error);
  void await(Clock::time_point now);

  const std::chrono::milliseconds timeout_;
  std::deque<SocketAddress> left_;
  std::vector<Attempt> attempts_;
  Clock::time_point beginAt_{};  // The next attempt starts at this time.
  int error_ = 0;
  std::string problem_;
};

}  // namespace clusterkit::net
