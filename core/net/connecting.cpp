#include "net/connecting.hpp"

#include <fcntl.h>
#include <poll.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

namespace clusterkit::net {
namespace {

constexpr std::chrono::milliseconds kAttemptDelay{250};  // RFC 8305, section 5

// Returns the result of the connect of a writable socket: 0, or an errno.
int outcomeOf(const Socket& socket) {
  int error = 0;
  socklen_t size = sizeof error;
  return ::getsockopt(socket.descriptor(), SOL_SOCKET, SO_ERROR, &error, &size) == 0 ? error : errno;
}

}  // namespace

std::vector<SocketAddress> byTurns(const std::vector<SocketAddress>& preferred) {
  std::vector<SocketAddress> first, second, turns;
  for (const SocketAddress& address : preferred)
    (address.family() == preferred.front().family() ? first : second).push_back(address);
  for (std::size_t i = 0; i < std::max(first.size(), second.size()); ++i) {
    if (i < first.size()) turns.push_back(first[i]);
    if (i < second.size()) turns.push_back(second[i]);
  }
  return turns;
}

Connecting::Connecting(const std::vector<SocketAddress>& addresses, std::chrono::milliseconds timeout)
    : timeout_(timeout) {
  for (const SocketAddress& address : byTurns(addresses)) left_.push_back(address);
}

Socket Connecting::next(const Cancellation& cancellation) {
  for (;;) {
    cancellation();
    const Clock::time_point now = Clock::now();
    while (!left_.empty() && (attempts_.empty() || now >= beginAt_)) begin(now);
    if (attempts_.empty()) throw ConnectError(error_, problem_);
    await(now);
    for (auto attempt = attempts_.begin(); attempt != attempts_.end();) {
      pollfd writable{attempt->socket.descriptor(), POLLOUT, 0};
      const bool decided = ::poll(&writable, 1, 0) == 1;
      const int outcome = decided ? outcomeOf(attempt->socket) : ETIMEDOUT;
      if (!decided && Clock::now() < attempt->giveUpAt) {
        ++attempt;
        continue;
      }
      Socket socket = std::move(attempt->socket);
      const SocketAddress to = attempt->to;
      attempt = attempts_.erase(attempt);
      if (outcome == 0) {
        ::fcntl(socket.descriptor(), F_SETFL, ::fcntl(socket.descriptor(), F_GETFL) & ~O_NONBLOCK);
        return socket;
      }
      failed(to, outcome);
    }
  }
}

void Connecting::begin(Clock::time_point now) {
  const SocketAddress to = left_.front();
  left_.pop_front();
  try {
    Socket socket(to.family());
    if (::connect(socket.descriptor(), to.data(), to.size()) != 0 && errno != EINPROGRESS)
      return failed(to, errno);
    attempts_.push_back({std::move(socket), to, now + timeout_});
    beginAt_ = now + kAttemptDelay;
  } catch (const std::system_error& error) {
    failed(to, error.code().value());
  }
}

void Connecting::failed(const SocketAddress& to, int error) {
  error_ = error;
  problem_ = "connect to " + toString(to) + ": " + std::generic_category().message(error);
  beginAt_ = {};
}

// Waits until an attempt ends, the next one is due, or the cancellation must be checked.
void Connecting::await(Clock::time_point now) {
  std::vector<pollfd> writable;
  for (const Attempt& attempt : attempts_) writable.push_back({attempt.socket.descriptor(), POLLOUT, 0});
  auto wait = kGlance;
  if (!left_.empty()) wait = std::min(wait, std::chrono::ceil<std::chrono::milliseconds>(beginAt_ - now));
  (void)::poll(writable.data(), writable.size(), static_cast<int>(wait.count()));
}

}  // namespace clusterkit::net
