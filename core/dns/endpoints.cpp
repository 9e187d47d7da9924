#include "dns/endpoints.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.hpp"
#include "discovery/instances.hpp"
#include "discovery/queries.hpp"
#include "dns/group_names.hpp"
#include "dns/record.hpp"
#include "net/address.hpp"
#include "net/authority.hpp"

namespace clusterkit::dns {
namespace {

// Returns an empty string if `host` is not an IP address.
std::string addressBytes(const std::string& host) {
  std::array<char, kIpv6Bytes> bytes{};
  if (::inet_pton(AF_INET, host.c_str(), bytes.data()) == 1) return {bytes.data(), kIpv4Bytes};
  if (::inet_pton(AF_INET6, host.c_str(), bytes.data()) == 1) return {bytes.data(), kIpv6Bytes};
  return {};
}

// The tags lan_ipv4 and lan_ipv6 each replace the address of their family.
void takeTaggedAddresses(const ServiceRecord& record, Endpoint& endpoint) {
  for (const TaggedAddress& tagged : record.taggedAddresses) {
    const std::size_t bytes = tagged.tag == "lan_ipv4"   ? kIpv4Bytes
                              : tagged.tag == "lan_ipv6" ? kIpv6Bytes
                                                         : 0;
    std::string address = bytes == 0 ? "" : endpointAt(tagged.address).address;
    if (address.empty() || address.size() != bytes) continue;
    const bool isOther = !endpoint.address.empty() && endpoint.address.size() != bytes;
    (isOther ? endpoint.otherAddress : endpoint.address) = std::move(address);
    endpoint.hostName.clear();
    endpoint.ownHost |= !record.ofNode();
  }
}

// The instances of a node are adjacent, so the node's host is parsed only once.
class InstanceEndpoints {
 public:
  explicit InstanceEndpoints(const ClusterState& state) : state_(state) {}

  Endpoint of(const ServiceRecord& service, discovery::Standing standing) {
    if (service.node != node_.node) node_ = endpointOfNode(state_, service.node);
    Endpoint endpoint = service.spec.address.empty() ? node_ : endpointAt(service.spec.address);
    takeTaggedAddresses(service, endpoint);
    endpoint.node = node_.node;
    if (service.spec.port != 0) endpoint.port = static_cast<std::uint16_t>(service.spec.port);
    endpoint.standing = standing;
    return endpoint;
  }

 private:
  const ClusterState& state_;
  Endpoint node_;
};

Endpoints inStableOrder(Endpoints endpoints) {
  const auto before = [](const Endpoint& a, const Endpoint& b) {
    return standsBefore(a.standing, b.standing);
  };
  if (!std::is_sorted(endpoints.begin(), endpoints.end(), before))
    std::stable_sort(endpoints.begin(), endpoints.end(), before);
  return endpoints;
}

Endpoints healthyInstances(const ClusterState& state, std::string_view service,
                           std::optional<std::string_view> tag, std::string_view node) {
  const std::vector<ServiceView> instances = discovery::instancesCalled(state, service, node);
  InstanceEndpoints endpoints(state);
  Endpoints found;
  found.reserve(instances.size());
  for (const ServiceView& one : instances)
    if (one.status != CheckStatus::Critical && (!tag || discovery::hasTag(*one.service, *tag)))
      found.push_back(endpoints.of(*one.service, {0, discovery::weightOf(one)}));
  return found;
}

// With copy hooks and one copy, a server needs no node to serve, no other server can take over, and a move
// closes the partition at the server. The last results of its checks therefore apply while its node is down.
Endpoints serversOfDownNode(const ClusterState& state, std::string_view service, const NodeRecord& node,
                            PartitionId partition) {
  const StoreRecord* store = state.findStore(node.spec.member);
  if (state.facts->replicationFactor != 1 || !tracksStores(state) || store == nullptr || !store->byHooks ||
      node.application != ApplicationStatus::Passing || !equalsIgnoreCase(service, followed(state)) ||
      state.copiesOf(partition).whole() != Owners{node.spec.member})
    return {};
  InstanceEndpoints endpoints(state);
  Endpoints found;
  for (ServiceView& one : findInstances(state, {.service = followed(state), .node = node.spec.id})) {
    one.status = checkedStatus(*one.service);
    found.push_back(endpoints.of(*one.service, {0, discovery::weightOf(one)}));
  }
  return found;
}

}  // namespace

Endpoint endpointAt(std::string_view text) {
  Endpoint endpoint{addressBytes(std::string(text))};
  if (!endpoint.address.empty()) return endpoint;
  const std::string authority(authorityIn(trimmed(text)));
  if (authority.empty() || authority.starts_with(':')) return endpoint;
  std::optional<Address> address = parseAddress(authority);
  if (!address) address = parseAddress(authority + ":0");
  if (!address) return endpoint;
  endpoint.port = address->port;
  endpoint.address = addressBytes(address->host);
  const Name name = labelsOf(address->host);
  if (endpoint.address.empty() && isValid(name)) endpoint.hostName = joined(name, 0, name.size());
  return endpoint;
}

Endpoint endpointOfNode(const ClusterState& state, std::string_view node) {
  Endpoint endpoint;
  if (const NodeRecord* member = state.findNode(node)) {
    endpoint = endpointAt(member->spec.httpAddress);
    endpoint.node = member->spec.id;
  } else if (const ServiceRecord* own = findService(state, node, ""); own != nullptr && own->external) {
    endpoint = endpointAt(own->spec.address);
    takeTaggedAddresses(*own, endpoint);
    endpoint.node = own->node;
  }
  endpoint.ownHost = false;
  endpoint.port = 0;
  return endpoint;
}

Endpoints endpointsOfService(const ClusterState& state, std::string_view service,
                             std::optional<std::string_view> tag) {
  return inStableOrder(healthyInstances(state, service, tag, {}));
}

Endpoints endpointsOfQuery(const ClusterState& state, const PreparedQuery& query, std::string_view self) {
  InstanceEndpoints endpoints(state);
  Endpoints found;
  for (const discovery::QueryResult& result : discovery::executeQuery(state, query, self))
    found.push_back(endpoints.of(*result.instance.service, result.standing));
  return found;
}

// A list of all owners keeps the order of the partition map. In a list of only replicas, all have the same
// rank and share the load.
Endpoints endpointsOfOwners(const ClusterState& state, Name path, PartitionId partition) {
  const bool primaryOnly = !path.empty() && equalsIgnoreCase(path.back(), "primary");
  const bool replicasOnly = !path.empty() && equalsIgnoreCase(path.back(), "replica");
  if (primaryOnly || replicasOnly) path.pop_back();
  const std::string service = joined(path, 0, path.size());
  Endpoints found;
  std::uint32_t place = 0;
  for (const MemberId owner : state.partitions->ownersOf(partition)) {
    const bool isPrimary = ++place == 1;
    const NodeRecord* node = state.findNode(owner);
    if (node == nullptr || (isPrimary ? replicasOnly : primaryOnly)) continue;
    Endpoints there = !isLive(node->status) ? serversOfDownNode(state, service, *node, partition)
                      : path.empty()        ? Endpoints{endpointOfNode(state, node->spec.id)}
                                            : healthyInstances(state, service, {}, node->spec.id);
    for (Endpoint& one : there) {
      if (!path.empty() && !node->sharesServerWith.empty()) break;  // The address leads to another server.
      if (path.empty()) one.port = endpointAt(node->spec.httpAddress).port;
      one.priority = isPrimary ? 1 : 2;
      one.standing.rank = replicasOnly ? 0 : place;
      found.push_back(std::move(one));
    }
  }
  return inStableOrder(std::move(found));
}

Endpoints endpointsOfWorkers(const ClusterState& state, const Name& path) {
  Endpoints found;
  for (const WorkerRecord* worker : workersCalled(state, path)) {
    if (!parseAddress(worker->address)) continue;
    found.push_back(endpointAt(worker->address));
    found.back().standing.weight = worker->weight;
  }
  return inStableOrder(std::move(found));
}

}  // namespace clusterkit::dns
