#include "cluster/model/published_server.hpp"

#include "base/text.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit {

std::optional<PublishedServer> publishedServer(const ClusterState& state, const NodeRecord& node) {
  auto address = parseAddress(lowered(applicationAddress(state, node.spec.member)));
  if (!address || address->port == 0) return std::nullopt;
  if (address->host == "localhost" || address->isWildcard()) address->host = "127.0.0.1";
  const Address http = parseAddress(node.spec.httpAddress).value_or(Address());
  const StoreRecord* application = state.stores.find(node.spec.id);
  const bool mayOwn =
      (node.spec.weight > 0 && isLive(node.status)) || state.partitions->ownsAny(node.spec.member);
  return PublishedServer{
      &node, *address, http.host, address->isLoopback() && !http.isLoopback(),
      application != nullptr && application->byHooks && mayOwn && node.sharesServerWith.empty()};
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

}  // namespace clusterkit
