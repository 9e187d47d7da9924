// Decides who may use a service when the path does not name it, on the native API and on Consul's port.
//
// The IDs of instances and checks are unique per node, not per service. A request by ID therefore needs the
// permission for the service that has the ID now. The record of a node itself has no service name, so only a
// permission for all services covers it. The authorize functions act as authorize() (caller_permissions.hpp).
#pragma once

#include <string_view>

#include "api/common/router.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit::http {

// An empty `service` stands for all services.
inline AccessRule serviceRule(AccessRight right, std::string_view service) {
  return {AccessArea::Services, right, std::string(service)};
}

// Returns whether the caller may write every service.
bool writesAllServices(const Call& call, const ClusterState& state);

// Makes sure that `state` is current unless the caller may write every service, because an ID may have
// passed to another service meanwhile.
void requireCurrentOwners(const Call& call, const ClusterState& state);

// Returns the record that has this check, or null.
const ServiceRecord* ownerOfCheck(const ClusterState& state, std::string_view node, std::string_view check);

// Requires the permission for `instance`. If that is null, a permission for any service is enough, so that
// the client learns that its instance is gone. The handler must then change nothing.
void authorizeInstance(Call& call, const ClusterState& state, AccessRight right,
                       const ServiceRecord* instance);

// Requires write permission for `service`, and for every service that has its ID or the ID of one of its
// checks.
void authorizeRegistration(Call& call, const ClusterState& state, const ServiceRecord& service);

// Requires write permission for the followed service, or for all services if none is followed.
void authorizeFollowedService(Call& call, const ClusterState& state);

}  // namespace clusterkit::http
