#include "api/data/instance_node.hpp"

#include "api/common/endpoint_call.hpp"
#include "cluster/model/services.hpp"
#include "http/common/errors.hpp"

namespace clusterkit::http {
namespace {

const ServiceRecord* findClusterWide(const ClusterState& state, const std::string& name,
                                     const std::string& id) {
  for (const ServicePointer& instance : instancesElsewhere(state, "", name, id))
    if (instance->clusterWide) return instance.get();
  return nullptr;
}

}  // namespace

NamedInstance namedInstance(const Cluster& api, const ClusterState& state, const Call& call,
                            const std::optional<NodeId>& node) {
  NamedInstance named{node.value_or(api.local.node().id), call.path[0], call.path[1]};
  const ServiceRecord* own = findService(state, named.node, named.id);
  if (own != nullptr && own->spec.service == named.service) return named;
  requireCurrentState(call);
  const ServiceRecord* found =
      findClusterWide(state, named.service, storedId(state, named.service, named.id));
  if (found == nullptr || found->node != node.value_or(found->node)) return named;
  return {found->node, named.service, found->spec.id};
}

std::string storedId(const ClusterState& state, const std::string& name, const std::string& id) {
  if (!id.starts_with(name + "@") || findClusterWide(state, name, id) != nullptr) return id;
  const ServiceRecord* instance = findClusterWide(state, name, name);
  const bool isAtThatAddress = instance != nullptr && id == name + "@" + instance->spec.address + ":" +
                                                                std::to_string(instance->spec.port);
  return isAtThatAddress ? name : id;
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
