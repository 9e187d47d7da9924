// A recovery takes all nodes out but one. What was registered at them waits, and is there again when they join.
#include <algorithm>

#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit {
namespace {

// The configuration of its node brings all the rest.
bool isWorthKeeping(const ServiceRecord& service) {
  return std::ranges::any_of(service.checks, [](const ServiceCheck& check) { return check.spec.attached; }) ||
         !service.fixed;
}

// Nobody knows how it is until its checks say so. Nothing: the node's configuration does not have it any more.
std::optional<ServiceRecord> asItReturns(const ClusterState& state, ServiceRecord parked) {
  for (ServiceCheck& check : parked.checks) check = {check.spec};
  if (!parked.fixed) return parked;
  const ServiceRecord* configured = findService(state, parked.node, parked.spec.id);
  if (configured == nullptr) return std::nullopt;
  ServiceRecord service = *configured;
  for (const ServiceCheck& check : parked.checks)
    if (check.spec.attached) attachCheck(service, check);
  return service;
}

}  // namespace

void parkServices(ApplyStep& step, const NodeId& node) {
  const std::string prefix = keyOnNode(node, "");
  for (auto at = step.state.services.from(prefix); at && at->key.starts_with(prefix); ++at)
    if (isWorthKeeping(*at->value)) put(step.state.parkedServices, step.seed(), ParkedService{at->value});
}

std::vector<ServicePointer> takeParkedServices(ClusterState& state, const NodeId& node) {
  const std::string prefix = keyOnNode(node, "");
  std::vector<ServicePointer> services;
  for (auto at = state.parkedServices.from(prefix); at && at->key.starts_with(prefix); ++at)
    services.push_back(at->value.service);
  for (const ServicePointer& service : services) state.parkedServices.erase(keyOf(service));
  return services;
}

// A registration is refused where the node's configuration has taken its id: the configuration wins.
void unparkServices(ApplyStep& step, const NodeId& node) {
  for (const ServicePointer& parked : takeParkedServices(step.state, node))
    if (auto service = asItReturns(step.state, *parked))
      applyBody(step, RegisterService{*std::move(service)});
}

}  // namespace clusterkit
