#include "api/common/service_permissions.hpp"

#include "api/common/caller_permissions.hpp"
#include "api/common/endpoint_call.hpp"
#include "cluster/model/service_maintenance.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit::http {

bool writesAllServices(const Call& call, const ClusterState& state) {
  return permits(permissionsOf(call.by, state), serviceRule(AccessRight::Write, {}));
}

void requireCurrentOwners(const Call& call, const ClusterState& state) {
  if (!writesAllServices(call, state)) requireCurrentState(call);
}

const ServiceRecord* ownerOfCheck(const ClusterState& state, std::string_view node, std::string_view check) {
  const std::string* id = state.serviceIndex.byCheck.find(keyOnNode(node, check));
  return id != nullptr ? findService(state, node, *id) : nullptr;
}

void authorizeInstance(Call& call, const ClusterState& state, AccessRight right,
                       const ServiceRecord* instance) {
  if (instance != nullptr) return authorize(call, state, serviceRule(right, instance->spec.service));
  authorize(call, state,
            somePermission(call.by, state, AccessArea::Services, right).value_or(serviceRule(right, {})));
}

void authorizeRegistration(Call& call, const ClusterState& state, const ServiceRecord& service) {
  authorizeInstance(call, state, AccessRight::Write, &service);
  if (writesAllServices(call, state)) return;
  requireCurrentState(call);
  const auto requireOwner = [&](const ServiceRecord* owner) {
    if (owner != nullptr)
      requirePermission(call.by, state, serviceRule(AccessRight::Write, owner->spec.service));
  };
  requireOwner(findService(state, service.node, service.spec.id));
  for (const ServiceCheck& check : service.checks) {
    requireOwner(ownerOfCheck(state, service.node, check.spec.id));
    // Such a check would pose as the maintenance mode of the node or of another instance, or take the ID that
    // keeps another instance during its maintenance.
    if ((isMaintenance(check.spec.id) && check.spec.id != maintenanceCheckId(service.spec.id)) ||
        check.spec.id.starts_with(kClosedCheckPrefix))
      requirePermission(call.by, state, serviceRule(AccessRight::Write, {}));
  }
}

void authorizeFollowedService(Call& call, const ClusterState& state) {
  authorize(call, state, serviceRule(AccessRight::Write, followed(state)));
}

}  // namespace clusterkit::http
