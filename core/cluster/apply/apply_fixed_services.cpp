// Maintains the services from the nodes' configurations, which are added and removed with the node records.
#include <algorithm>

#include "cluster/apply/apply_old_results.hpp"
#include "cluster/apply/apply_step.hpp"
#include "cluster/model/services.hpp"
#include "services/spec/no_result.hpp"

namespace clusterkit {
namespace {

// From this level on, a declared instance keeps its weights when its address, tags or metadata change.
constexpr FeatureLevel kKeptWeightsLevel = 7;

using Instances = std::map<std::string, ServiceInstance>;

std::optional<ServiceChange::Kind> difference(const ServiceInstance& before, const ServiceInstance& after) {
  if (before.spec != after.spec || before.node != after.node) return ServiceChange::Kind::Updated;
  if (before.passing == after.passing) return std::nullopt;
  return after.passing == Passing::Yes ? ServiceChange::Kind::Passing : ServiceChange::Kind::Failing;
}

// Below kServiceRecordLevel, services are not stored, but events still report their changes.
void emitServiceChanges(ApplyStep& step, const Instances& before, const Instances& after) {
  for (const auto& [key, instance] : before)
    if (!after.contains(key)) step.emit(ServiceChange{instance, ServiceChange::Kind::Deregistered});
  for (const auto& [key, instance] : after) {
    const auto old = before.find(key);
    const auto kind =
        old == before.end() ? ServiceChange::Kind::Registered : difference(old->second, instance);
    if (kind) step.emit(ServiceChange{instance, *kind});
  }
}

bool offers(const NodeRecord& node, std::string_view id) {
  const auto& services = node.spec.services;
  return std::any_of(services.begin(), services.end(),
                     [id](const ServiceSpec& service) { return idOnNode(service) == id; });
}

// The node registers the real check a moment later. Until then the service must not count as healthy.
void addPendingCheck(const ClusterState& state, ServiceRecord& service) {
  CheckSpec pending;
  pending.id = defaultCheckId(service.spec.id, 0, 1);
  if (hasCheck(service, pending.id) || findCheck(state, service.node, pending.id) != nullptr) return;
  service.checks.insert(service.checks.begin(), {pending, CheckStatus::Critical, std::string(kNoResultYet)});
}

void storeFixed(ApplyStep& step, const NodeSpec& owner, const ServiceSpec& spec) {
  const NodeId& node = owner.id;
  ServiceRecord service = fixedService(node, spec);
  const ServiceRecord* present = findService(step.state, node, service.spec.id);
  if (present != nullptr && present->fixed) {
    if (present->spec == service.spec) return;
    service.checks = present->checks;
    // The node's record does not carry these fields. The node registers the service again if they change.
    if (step.state.level >= kKeptWeightsLevel) {
      service.passingWeight = present->passingWeight;
      service.warningWeight = present->warningWeight;
      service.enableTagOverride = present->enableTagOverride;
    }
  } else {
    service.checks = unparkChecks(step, service);
    if (std::ranges::count(owner.checkedServices, service.spec.id) > 0) addPendingCheck(step.state, service);
  }
  storeService(step, std::move(service));
}

}  // namespace

void takeFixedServices(ApplyStep& step, const NodeRecord* before, const NodeRecord& node) {
  if (step.state.level < kServiceRecordLevel)
    return emitServiceChanges(step, instancesOf(before), instancesOf(&node));
  if (before != nullptr) {
    // A service that was deregistered returns with the next run of the node.
    if (before->spec.boot == node.spec.boot && before->spec.services == node.spec.services) return;
    for (const ServiceSpec& spec : before->spec.services) {
      if (offers(node, idOnNode(spec))) continue;
      const std::string key = keyOnNode(node.spec.id, idOnNode(spec));
      step.state.parkedServices.erase(key);
      const ServicePointer* gone = step.state.services.find(key);
      if (gone != nullptr && (*gone)->fixed) removeService(step, *gone);
    }
  }
  for (const ServiceSpec& spec : node.spec.services) storeFixed(step, node.spec, spec);
}

void dropServices(ApplyStep& step, const NodeRecord& node) {
  if (step.state.level < kServiceRecordLevel) return emitServiceChanges(step, instancesOf(&node), {});
  removeServicesOf(step, node.spec.id);
}

}  // namespace clusterkit
