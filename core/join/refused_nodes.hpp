// Nodes that ask without proving the cluster's secret, in the log: each of them once in ten minutes, however often it
// asks, and not more than a few at a time. [any]
#pragma once

#include <map>
#include <mutex>
#include <string>

#include "http/common/message.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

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
  std::map<std::string, MonotonicTime> told_;  // guarded by mutex_
};

}  // namespace clusterkit
