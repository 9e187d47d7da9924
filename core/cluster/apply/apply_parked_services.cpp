// A recovery takes all nodes out but one. What was registered at them waits, and is there again when they join.
#include <utility>

#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit {
namespace {

// The configuration of its node brings all the rest.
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

// A registration is refused where the node's configuration has taken its id: the configuration wins. The services of the
// configuration have taken their checks already.
void unparkServices(ApplyStep& step, const NodeId& node) {
  for (const ServicePointer& parked : takeParkedServices(step.state, node)) {
    if (parked->fixed) continue;
    ServiceRecord service = *parked;
    for (ServiceCheck& check : service.checks) check = {check.spec};  // nobody knows how it is
    returnService(step, std::move(service));
  }
}

}  // namespace clusterkit
