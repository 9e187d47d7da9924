// The addresses of hosts, for a loop that must not block. [loop]
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "net/address.hpp"
#include "net/socket.hpp"
#include "runtime/event_loop.hpp"
#include "runtime/workers.hpp"

namespace clusterkit {

class HostLookup {
 public:
  explicit HostLookup(EventLoop& loop) : loop_(loop) {}  // outlives it
  ~HostLookup() { *stopping_ = true; }

  struct Found {
    std::vector<net::SocketAddress> addresses = {};  // at least one
    std::string problem = {};                        // or why there is none
  };
  // `done` runs on the loop, perhaps before this returns, and for names that take too long after `deadline`.
  void find(const Address& server, MonotonicTime deadline, std::function<void(Found)> done);

 private:
  EventLoop& loop_;
  const std::shared_ptr<std::atomic<bool>> stopping_ = std::make_shared<std::atomic<bool>>(false);
  std::unique_ptr<ThreadWorkers> workers_;  // from the first name on
};

}  // namespace clusterkit
