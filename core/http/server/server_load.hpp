// How much the clients of one server take of it now, over all of its threads. [any]
#pragma once

#include <atomic>
#include <cstddef>
#include <mutex>
#include <string>
#include <unordered_map>

#include "http/server/response_memory.hpp"

namespace clusterkit::http {

// Counts connections in total and by client address.
class ConnectionCounts {
 public:
  struct Connections {
    std::size_t all, ofSource;
  };

  // What there is with the new one.
  Connections enter(const std::string& source) {
    const std::lock_guard lock(mutex_);
    return {++connections_, ++perSource_[source]};
  }
  void leave(const std::string& source) {
    const std::lock_guard lock(mutex_);
    --connections_;
    const auto found = perSource_.find(source);
    if (--found->second == 0) perSource_.erase(found);
  }

  std::size_t connections() const {
    const std::lock_guard lock(mutex_);
    return connections_;
  }
  std::size_t connectionsOf(const std::string& source) const {
    const std::lock_guard lock(mutex_);
    const auto found = perSource_.find(source);
    return found == perSource_.end() ? 0 : found->second;
  }

 private:
  mutable std::mutex mutex_;
  std::size_t connections_ = 0;
  std::unordered_map<std::string, std::size_t> perSource_;
};

struct ServerLoad : ConnectionCounts {
  ConnectionCounts waiting;               // the connections that are in a long poll or a stream
  std::atomic<std::size_t> bodyBytes{0};  // of requests, announced or received
  ResponseMemory responses;
};

}  // namespace clusterkit::http
