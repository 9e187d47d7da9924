// What ends the waits of a blocking request. A timeout between two bytes is not enough: a server that drips could
// hold a thread for ever.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>

#include "os/pipe.hpp"

namespace clusterkit::http {

// A request has got no whole response. Its connection is of no more use.
class ExchangeError : public std::runtime_error {
 public:
  enum class Cause : std::uint8_t {
    Aborted,
    TimedOut,
    NoTls,        // the server speaks another protocol; it has acted on nothing
    TlsRefused,   // one end does not want the other; the server has acted on nothing
    NoResponse,   // the connection has ended before the first byte of a response
    BadResponse,  // no HTTP, or only a part of a response
  };
  ExchangeError(Cause cause, const std::string& message) : std::runtime_error(message), cause_(cause) {}
  Cause cause() const { return cause_; }

 private:
  Cause cause_;
};

// Ends, from any thread, the requests that wait and all later ones, at once. Throws std::system_error when the
// process has no descriptor left to make it.
class AbortSwitch {
 public:
  void abort() noexcept {
    aborted_ = true;
    flag_.raise();
  }
  bool aborted() const noexcept { return aborted_; }
  int descriptor() const { return flag_.descriptor(); }  // can be read from abort() on

 private:
  std::atomic<bool> aborted_{false};
  WakeFlag flag_;
};

struct WaitLimits {
  using Clock = std::chrono::steady_clock;

  Clock::time_point deadline;
  const char* tooLate;  // the error's text at the deadline
  const AbortSwitch* abort = nullptr;
  std::optional<std::chrono::milliseconds> silence = {};  // of one wait

  // For one step of a request: it ends after `time` at the latest.
  WaitLimits within(Clock::duration time, const char* stepTooLate) const;

  // Both throw ExchangeError: Aborted or TimedOut.
  void check() const;
  void await(int descriptor, short events) const;  // events of poll(2)
};

}  // namespace clusterkit::http
