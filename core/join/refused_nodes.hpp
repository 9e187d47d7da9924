// Logs nodes whose requests do not prove the cluster's secret.
#pragma once

#include <map>
#include <mutex>
#include <string>

#include "http/common/message.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

// RefusedNodes logs each pair of address and reason once per kRemembered, and at most kMaxRefused pairs in
// that time. It is thread-safe. The log must outlive it.
class RefusedNodes {
 public:
  static constexpr std::size_t kMaxRefused = 64;
  static constexpr std::chrono::minutes kRemembered{10};

  explicit RefusedNodes(Log& log) : log_(log) {}
  void note(const http::Request& request, const std::string& reason, MonotonicTime now);

 private:
  bool isNews(const std::string& line, MonotonicTime now);

  Log& log_;
  std::mutex mutex_;
  std::map<std::string, MonotonicTime> loggedAt_;  // guarded by mutex_
};

}  // namespace clusterkit
