#include "api/data/instance_node.hpp"

#include "api/common/endpoint_call.hpp"
#include "api/common/service_message.hpp"
#include "cluster/model/services.hpp"
#include "http/common/errors.hpp"

namespace clusterkit::http {
namespace {

// A listener on [::] sees an IPv4 client under a mapped address.
bool comesFrom(const Request& request, const std::string& host) {
  return request.remoteAddress == host || request.remoteAddress == "::ffff:" + host;
}

// Programs that run next to each node may share an id. If one of them deregisters twice, it must not remove
// the last instance of the others. So an instance with the default id, or on its node's host, is never meant.
// A wildcard is a listening address, which such programs share too, so only a request from that host means
// it.
bool isRemoteInstance(const ClusterState& state, const ServiceRecord& service, const Request& request) {
  const NodeRecord* node = state.findNode(service.node);
  if (node == nullptr || service.fixed || service.spec.id == service.spec.service) return false;
  if (service.wildcardAddress) return comesFrom(request, hostOf(state, service));
  const std::string &host = service.spec.address, &nodeAddress = node->spec.httpAddress;
  return !host.empty() && host != "localhost" && host != "127.0.0.1" && host != "::1" &&
         !nodeAddress.starts_with(host + ":") && !nodeAddress.starts_with("[" + host + "]:");
}

// A program that has lost its instance on this node must get 404, so that it registers again. Only the same
// address and port show that the same program has registered at another node. All machines share a wildcard.
bool mayMeanOwnInstance(const ServiceApi& services, const ServiceRecord& other, InstanceRequest request) {
  if (!services.hasHeld(other)) return false;
  return request == InstanceRequest::Deregistration || other.wildcardAddress ||
         isWildcardHost(other.spec.address) || !services.hasHeldAtSameAddress(other);
}

}  // namespace

NodeId nodeOfInstance(const Cluster& api, const ClusterState& state, ServiceApi& services, const Call& call,
                      const Query& query, InstanceRequest request) {
  if (auto named = query.text("node")) return *std::move(named);
  const std::string &name = call.path[0], &id = call.path[1];
  NodeId self = api.local.node().id;
  const ServiceRecord* own = findService(state, self, id);
  if ((own != nullptr && own->spec.service == name) || state.level < 4) return self;
  requireCurrentState(call);
  const std::vector<ServicePointer> others = instancesElsewhere(state, self, name, id);
  if (others.size() != 1) return self;
  const ServiceRecord& other = *others.front();
  if (other.clusterWide) return other.node;
  if (!isRemoteInstance(state, other, call.request) || mayMeanOwnInstance(services, other, request))
    return self;
  services.warnOfForwarding(other);
  return other.node;
}

void placeRegistration(const ClusterState& state, const Call& call, ServiceRecord& service) {
  if (service.clusterWide) requireCurrentState(call);
  for (const ServicePointer& other :
       instancesElsewhere(state, service.node, service.spec.service, service.spec.id)) {
    if (other->clusterWide && !service.clusterWide)
      throw RequestError(ErrorCode::conflict,
                         "id " + service.spec.id + " belongs to a cluster-wide instance on node " +
                             other->node + ": register with cluster_wide, or deregister it first",
                         Applied::no);
    if (service.clusterWide && runsChecks(state, other->node)) {
      service.node = other->node;
      break;
    }
  }
  const ServiceRecord* present = findService(state, service.node, service.spec.id);
  if (service.clusterWide && present != nullptr && present->spec.address == service.spec.address)
    service.formerNodes = present->formerNodes;
}

bool runsChecks(const ClusterState& state, const NodeId& node) {
  const NodeRecord* member = state.findNode(node);
  return member != nullptr && isLive(member->status);
}

}  // namespace clusterkit::http
