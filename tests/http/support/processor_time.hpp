// How much processor time a test costs.
#pragma once

#include <time.h>

#include <chrono>

namespace clusterkit::http::test {

// Of the whole process, since it was made.
class ProcessorTime {
 public:
  std::chrono::nanoseconds soFar() const { return now() - begin_; }

 private:
  static std::chrono::nanoseconds now() {
    timespec time{};
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
    return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
  }
  const std::chrono::nanoseconds begin_ = now();
};

}  // namespace clusterkit::http::test
