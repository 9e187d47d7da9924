#include "application/shared_servers.hpp"

#include <utility>
#include <vector>

#include "base/text.hpp"
#include "cluster/model/services.hpp"
#include "net/address.hpp"

namespace clusterkit {
namespace {

struct PublishedServer {
  const NodeRecord* node = nullptr;
  Address address;
  std::string machine;       // This is the host of the node's HTTP address.
  bool isLocalOnly = false;  // On another node's machine, the address leads to that machine.
  bool isInUse = false;
};

// Hooks do not find a service without a port by its address, so such a service is left out.
std::vector<PublishedServer> publishedServers(const ClusterState& state) {
  std::vector<PublishedServer> servers;
  for (const auto& entry : state.nodes) {
    const NodeSpec& node = entry.value->spec;
    auto address = parseAddress(lowered(applicationAddress(state, node.member)));
    if (!address || address->port == 0) continue;
    if (address->host == "localhost" || address->isWildcard()) address->host = "127.0.0.1";
    const Address http = parseAddress(node.httpAddress).value_or(Address());
    const StoreRecord* store = state.stores.find(node.id);
    const bool mayOwn = node.weight > 0 && isLive(entry.value->status);
    servers.push_back(
        {entry.value.get(), *address, http.host, address->isLoopback() && !http.isLoopback(),
         store != nullptr && store->byHooks && (mayOwn || state.partitions->ownsAny(node.member))});
  }
  return servers;
}

std::string conflictOf(const PublishedServer& own, const PublishedServer& other) {
  if (!other.isInUse || own.node == other.node || own.address.port != other.address.port) return {};
  // A machine may have been set up again under a new node id.
  if (!isLive(other.node->status) && own.machine == other.machine) return {};
  const NodeId &ownId = own.node->spec.id, &otherId = other.node->spec.id;
  if (own.address == other.address)
    return ownId + " and " + otherId + " both publish " + toString(own.address);
  if (own.isLocalOnly && !other.isLocalOnly && own.machine != other.machine)
    return ownId + " publishes " + toString(own.address) + ", which leads " + otherId + " to its own server,";
  return {};
}

}  // namespace

bool SharedServers::update(const ClusterState& state) {
  const std::array<std::uint64_t, 4> present{state.nodes.hash(), state.services.hash(), state.stores.hash(),
                                             state.mapEpoch().value};
  if (std::exchange(seen_, present) == present) return false;
  const std::vector<PublishedServer> servers = publishedServers(state);
  std::map<MemberId, std::string> problems;
  for (const PublishedServer& own : servers) {
    for (const PublishedServer& other : servers) {
      const std::string conflict = conflictOf(own, other);
      if (conflict.empty()) continue;
      problems[own.node->spec.member] =
          conflict + " for service " + std::string(followed(state)) +
          ": give each node the address at which other machines reach its own server";
      break;
    }
  }
  return std::exchange(problems_, problems) != problems;
}

}  // namespace clusterkit
