// Clients that use only one node, and record the history that liveness.hpp checks. They write small and large
// values, read, hold a lock and a group's partition, and poll /readyz, each on its own thread until the
// object is destroyed. A client that loses its lease takes a new one. Any thread may call the methods.
#pragma once

#include <atomic>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "support/http.hpp"
#include "torture/liveness.hpp"

namespace clusterkit::test {

class NodeProbes {
 public:
  // `name` makes the keys and the group of these clients unique in the cluster.
  NodeProbes(HttpServer server, std::string name);
  ~NodeProbes();
  NodeProbes(const NodeProbes&) = delete;
  NodeProbes& operator=(const NodeProbes&) = delete;

  NodeHistory history() const;
  // True if the node has been ready and has served every kind of request after `moment`.
  bool healthySince(Moment moment) const;

 private:
  void repeat(std::chrono::milliseconds pause, std::function<void()> step);
  void repeatConcurrently(std::function<void()> step);
  std::function<void()> recorded(const std::string& kind, std::function<bool()> succeeds);
  void pollReadiness();
  bool holdLock();
  bool holdPartition();
  void loseLease(const std::string& holder);

  const HttpServer server_;
  const std::string name_;
  std::string session_;  // used by the lock's thread; empty while there is no session
  bool locked_ = false;
  std::uint64_t run_ = 1, epoch_ = 0;  // used by the worker's thread; the epoch is 0 while there is no grant
  std::atomic<bool> stopped_ = false;
  mutable std::mutex mutex_;  // guards history_
  NodeHistory history_;
  std::vector<std::thread> threads_;
};

}  // namespace clusterkit::test
