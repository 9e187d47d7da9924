// Reads the clocks of Linux, and provides an alarm that poll can wait for. CLOCK_BOOTTIME continues during a
// suspend, while a timeout of poll does not. Times of different clocks have the same type, but must not be
// compared.
#pragma once

#include <sys/timerfd.h>
#include <time.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <system_error>

#include "os/owned_descriptor.hpp"

namespace clusterkit {

inline std::chrono::steady_clock::time_point timeOfClock(clockid_t clock) {
  timespec now{};
  ::clock_gettime(clock, &now);
  return std::chrono::steady_clock::time_point(std::chrono::seconds(now.tv_sec) +
                                               std::chrono::nanoseconds(now.tv_nsec));
}

inline std::chrono::steady_clock::time_point bootNow() { return timeOfClock(CLOCK_BOOTTIME); }

// Alarm is a timerfd on the given clock. It is off until setTo() is called.
class Alarm {
 public:
  // Throws std::system_error.
  explicit Alarm(clockid_t clock) : timer_(::timerfd_create(clock, TFD_CLOEXEC | TFD_NONBLOCK)) {
    if (!timer_.open()) throw std::system_error(errno, std::generic_category(), "timerfd_create");
  }

  // Sets the alarm to a time of its clock, in place of the previous one.
  void setTo(std::chrono::steady_clock::time_point time) const {
    using namespace std::chrono;
    const nanoseconds since = std::max<nanoseconds>(time.time_since_epoch(), 1ns);  // 0 would switch it off
    itimerspec when{};
    when.it_value.tv_sec = floor<seconds>(since).count();
    when.it_value.tv_nsec = (since % 1s).count();
    ::timerfd_settime(timer_.get(), TFD_TIMER_ABSTIME, &when, nullptr);
  }
  int descriptor() const { return timer_.get(); }  // It is readable from the set time on.

 private:
  OwnedDescriptor timer_;
};

}  // namespace clusterkit
