// A recovery removes all nodes but one. The services that were registered on them are parked, and return when
// their nodes join.
#include <utility>

#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit {
namespace {

// A configured service without checks is restored completely from its node's configuration.
bool isWorthKeeping(const ServiceRecord& service) { return !service.fixed || !service.checks.empty(); }

}  // namespace

void parkServices(ApplyStep& step, const NodeId& node) {
  const std::string prefix = keyOnNode(node, "");
  for (auto at = step.state.services.from(prefix); at && at->key.starts_with(prefix); ++at) {
    step.spend();
    if (isWorthKeeping(*at->value)) put(step.state.parkedServices, step.seed(), ParkedService{at->value});
  }
}

std::vector<ServicePointer> takeParkedServices(ClusterState& state, const NodeId& node) {
  const std::string prefix = keyOnNode(node, "");
  std::vector<ServicePointer> services;
  for (auto at = state.parkedServices.from(prefix); at && at->key.starts_with(prefix); ++at)
    services.push_back(at->value.service);
  for (const ServicePointer& service : services) state.parkedServices.erase(keyOf(service));
  return services;
}

// A parked registration is dropped if the node's configuration now uses its id. The configured services have
// already taken their parked checks.
void unparkServices(ApplyStep& step, const NodeId& node) {
  for (const ServicePointer& parked : takeParkedServices(step.state, node)) {
    if (parked->fixed) continue;
    ServiceRecord service = *parked;
    for (ServiceCheck& check : service.checks) check = {check.spec};  // Its status is unknown.
    returnService(step, std::move(service));
  }
}

}  // namespace clusterkit
