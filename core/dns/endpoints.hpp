// Finds the hosts and ports that clients connect to: nodes, service instances, owners of partitions and
// workers. The functions are pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/model/state.hpp"
#include "discovery/order.hpp"
#include "dns/name.hpp"

namespace clusterkit::dns {

// An Endpoint has either an IP address or a host name. It has neither if the registered address is not a
// valid host.
struct Endpoint {
  std::string address = {};       // The IP address has 4 or 16 bytes, or is empty.
  std::string otherAddress = {};  // This is an optional second address, in the other family.
  std::string hostName = {};
  std::string_view node = {};  // The node's name points into the ClusterState.
  bool ownHost = true;         // If this is false, the host is that of the endpoint's node.
  std::uint16_t port = 0, priority = 1;
  discovery::Standing standing = {};
};
using Endpoints = std::vector<Endpoint>;

// Parses a registered address into host and port. Also accepts "host:80" and "https://user@host/path".
Endpoint endpointAt(std::string_view text);
// Returns the node's host with port 0, or an empty endpoint if the node is unknown.
Endpoint endpointOfNode(const ClusterState& state, std::string_view node);

// The following lists are sorted by discovery::standsBefore(), and are the same on every node. This function
// omits critical instances.
Endpoints endpointsOfService(const ClusterState& state, std::string_view service,
                             std::optional<std::string_view> tag);
Endpoints endpointsOfQuery(const ClusterState& state, const PreparedQuery& query, std::string_view self);
// Returns the live owners of a partition. `path` has the form [service.][primary|replica]. With a service,
// the result has its instances on those nodes, and otherwise the nodes themselves. With copy hooks and one
// copy, the followed service of the in-sync owner is also returned while only its node is down.
Endpoints endpointsOfOwners(const ClusterState& state, Name path, PartitionId partition);
// Returns those of workersCalled() that have a valid address.
Endpoints endpointsOfWorkers(const ClusterState& state, const Name& path);

}  // namespace clusterkit::dns
