// Where clients connect to: nodes, instances, owners of partitions and workers, with hosts that DNS can tell. Pure.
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

// It has an address or a host name; neither if what was registered is no host.
struct Endpoint {
  std::string address = {};       // 4 or 16 bytes
  std::string otherAddress = {};  // of the other family
  std::string hostName = {};
  std::string_view node = {};  // a text of the state
  bool ownHost = true;         // otherwise the host is that of its node
  std::uint16_t port = 0, priority = 1;
  discovery::Standing standing = {};
};
using Endpoints = std::vector<Endpoint>;

// Host and port of a text that somebody has registered as an address: also "host:80" and "https://user@host/path".
Endpoint endpointAt(std::string_view text);
Endpoint endpointOfNode(const ClusterState& state, std::string_view node);  // without a port

// The lists are ordered by discovery::standsBefore(), and are the same on every node.
Endpoints endpointsOfService(const ClusterState& state, std::string_view service,
                             std::optional<std::string_view> tag);
Endpoints endpointsOfQuery(const ClusterState& state, const PreparedQuery& query, std::string_view self);
// `path`: [service.][primary|replica]. Without a service they are the nodes themselves.
Endpoints endpointsOfOwners(const ClusterState& state, Name path, PartitionId partition);
Endpoints endpointsOfWorkers(const ClusterState& state, const Name& path);

}  // namespace clusterkit::dns
