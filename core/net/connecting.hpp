// Connects to a host that may have several addresses, some of them dead (Happy Eyeballs, RFC 8305): IPv6 and
// IPv4 by turns; the next attempt begins when one fails or after 250 ms, and those before it go on.
#pragma once

#include <chrono>
#include <deque>
#include <stdexcept>
#include <string>
#include <vector>

#include "net/cancellation.hpp"
#include "net/socket.hpp"

namespace clusterkit::net {

// In the order of the attempts: the given one, but with the two families by turns. Pure.
std::vector<SocketAddress> byTurns(const std::vector<SocketAddress>& preferred);

// No address took a connection: nothing was sent.
class ConnectError : public std::runtime_error {
 public:
  ConnectError(int error, const std::string& message) : std::runtime_error(message), error_(error) {}
  int error() const { return error_; }  // errno of the last address that failed; ETIMEDOUT: no answer in time

 private:
  int error_;
};

class Connecting {
 public:
  // Each address has `timeout` to answer.
  Connecting(const std::vector<SocketAddress>& addresses, std::chrono::milliseconds timeout);

  // The first connection that comes about, as a blocking socket; called again, the next one: for those who
  // find that the first is of no use. Throws ConnectError when no address is left, or what `cancellation` throws.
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
  Clock::time_point beginAt_{};  // the next attempt
  int error_ = 0;
  std::string problem_;
};

}  // namespace clusterkit::net
