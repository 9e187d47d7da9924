// Limits on the waits of a blocking request. A timeout between two bytes is not enough, because a server that
// sends very slowly could hold a thread forever.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>

#include "os/pipe.hpp"

namespace clusterkit::http {

// ExchangeError means that a request got no complete response. Its connection cannot be used again.
class ExchangeError : public std::runtime_error {
 public:
  enum class Cause : std::uint8_t {
    Aborted,
    TimedOut,
    NoTls,        // The server does not speak TLS, and has not acted on the request.
    TlsRefused,   // One side has rejected the other, and the server has not acted on the request.
    NoResponse,   // The connection ended before the first byte of a response.
    BadResponse,  // The response is not HTTP, or is incomplete.
  };
  ExchangeError(Cause cause, const std::string& message) : std::runtime_error(message), cause_(cause) {}
  Cause cause() const { return cause_; }

 private:
  Cause cause_;
};

// AbortSwitch lets any thread abort, at once, the waiting requests that use it and all later ones. Its
// constructor throws std::system_error if the process has no free file descriptor.
class AbortSwitch {
 public:
  void abort() noexcept {
    aborted_ = true;
    flag_.raise();
  }
  bool aborted() const noexcept { return aborted_; }
  // Returns a descriptor that is readable once abort() has been called.
  int descriptor() const { return flag_.descriptor(); }

 private:
  std::atomic<bool> aborted_{false};
  WakeFlag flag_;
};

// WaitLimits says when the waits of one request end.
struct WaitLimits {
  using Clock = std::chrono::steady_clock;

  Clock::time_point deadline;
  // This is the error message when the deadline passes.
  const char* tooLate;
  // The switch is optional, and must outlive the waits.
  const AbortSwitch* abort = nullptr;
  // If this is set, a single wait may take at most this long.
  std::optional<std::chrono::milliseconds> silence = {};

  // Returns the limits for one step of a request, which ends after `time` at the latest.
  WaitLimits within(Clock::duration time, const char* stepTooLate) const;

  // Throws ExchangeError (Aborted or TimedOut) if the switch is set or the deadline has passed.
  void check() const;
  // Waits until `descriptor` has one of the poll(2) `events` or an error. Throws like check().
  void await(int descriptor, short events) const;
};

}  // namespace clusterkit::http
