// Looks names up on the pool of a plugin's host, so that a slow name service never holds up the node loop.
#pragma once

#include <clusterkit/plugin.hpp>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "net/address.hpp"
#include "net/socket.hpp"

namespace clusterkit::net {

class PoolResolver {
 public:
  struct Answer {
    std::vector<SocketAddress> addresses;  // at most 16, the preferred one first; empty when it failed
    std::string problem;
  };
  using Done = std::function<void(const Answer&)>;

  explicit PoolResolver(Host host) : host_(host) {}

  // `done` runs on the loop, unless this object is gone by then. [loop]
  void resolve(const Address& endpoint, Done done);

 private:
  Host host_;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace clusterkit::net
