// Builds the requests of the service routes, and parses their responses. The functions do no I/O.
#pragma once

#include <clusterkit/services.hpp>
#include <optional>
#include <string>
#include <vector>

#include "base/json_body.hpp"

namespace clusterkit {

// This is the TTL check that a Registration adds to its instance.
struct Heartbeat {
  std::string id;
  Duration ttl, deregisterAfter;
  ServiceStatus status;
};

// Returns the ID under which the service is registered.
std::string instanceIdOf(const NewService& service, bool clusterWide);
// Returns the path of an instance. An empty `id` stands for the name. Throws ClientError if `name` is empty.
std::string instanceTarget(const std::string& name, const std::string& id);
// Returns the path and query of a report. Throws like instanceTarget().
std::string reportTarget(const std::string& name, const std::string& id, ServiceStatus status,
                         const std::string& note);
// Returns the path and query of a list of instances. Throws like instanceTarget().
std::string listTarget(const std::string& name, const std::vector<std::string>& tags, Services::Want want);
// Returns whether the service has a check other than a TTL check. Such a check may work only on the program's
// own machine, so the service must be registered at the first address.
bool hasActiveCheck(const NewService& service);
// Returns the body of a registration.
std::string registrationBody(const NewService& service, bool clusterWide,
                             const std::optional<Heartbeat>& heartbeat = {});
// Parses a list of instances. Throws JsonError if it is malformed.
std::vector<Service> parseInstances(const JsonBody& list);

}  // namespace clusterkit
