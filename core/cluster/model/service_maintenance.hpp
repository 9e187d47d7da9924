// Keeps the maintenance of an instance while its program is gone. An instance whose last run ends during its
// maintenance is closed instead of removed: one critical check replaces those that the program has
// registered. The next registration replaces that check and keeps the maintenance. A closed instance that is
// not in maintenance is removed. The functions are pure.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/model/service_registry.hpp"

namespace clusterkit {

// From this feature level on, instances can be closed.
inline constexpr FeatureLevel kClosedInstancesLevel = 8;
inline constexpr std::string_view kClosedCheckPrefix = "_service_closed:";

inline std::string closedCheckId(const std::string& id) { return std::string(kClosedCheckPrefix) + id; }
inline bool isClosed(const ServiceRecord& service) {
  return !service.ofNode() && hasCheck(service, closedCheckId(service.spec.id));
}
// The maintenance of the instance's node does not count.
inline bool hasMaintenance(const ServiceRecord& service) {
  return hasCheck(service, maintenanceCheckId(service.spec.id));
}

// Returns the instance without its runs and checks, except for its maintenance. The texts of the new check
// are a part of the replicated state, so they must not change.
inline ServiceRecord closedInstance(ServiceRecord service) {
  const std::string maintenance = maintenanceCheckId(service.spec.id);
  std::erase_if(service.checks, [&](const ServiceCheck& check) { return check.spec.id != maintenance; });
  ServiceCheck closed;
  closed.spec.id = closedCheckId(service.spec.id);
  closed.spec.name = "Registration Closed";
  closed.output = "its program has deregistered";
  service.checks.insert(service.checks.begin(), std::move(closed));
  service.runs.clear();
  return service;
}

}  // namespace clusterkit
