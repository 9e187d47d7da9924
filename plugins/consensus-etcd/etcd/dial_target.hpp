// Chooses where a new connection to one endpoint goes. An endpoint may stand for all members of etcd, as a
// DNS name with several addresses or as a load balancer. gRPC keeps a connection for as long as it is open,
// even if its member has no leader, and always tries a name's addresses in the same order.
#pragma once

#include <clusterkit/plugin.hpp>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "net/address.hpp"
#include "net/socket.hpp"

namespace clusterkit::etcd::v3 {

// Returns the gRPC target that tries all `addresses`, beginning with number `first` modulo their count.
std::string rotatedTarget(std::vector<net::SocketAddress> addresses, std::size_t first);

// Runs on the node loop, and resolves the name on the host's pool. It may be destroyed during a lookup.
class DialTarget {
 public:
  DialTarget(Host host, Address endpoint);

  // Returns the gRPC target with which gRPC resolves the name itself.
  std::string byName() const { return "dns:///" + toString(endpoint_); }
  // Returns the target for a connection that replaces a failing one. Returns nothing if the last replacement
  // is too recent: the pauses grow while the endpoint fails.
  std::optional<std::string> next();
  // Resets the pauses. Call it when the endpoint has served a request.
  void served() { replacements_ = 0; }

 private:
  struct Lookup;
  void resolve();

  Host host_;
  Address endpoint_;
  std::shared_ptr<Lookup> lookup_;
  std::size_t turn_ = 0;
  unsigned replacements_ = 0;
  std::uint64_t replacedAt_ = 0;
};

}  // namespace clusterkit::etcd::v3
