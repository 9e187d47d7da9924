// Builds the requests of the service routes, and parses their responses. The functions do no I/O.
#pragma once

#include <clusterkit/services.hpp>
#include <optional>
#include <string>
#include <vector>

#include "clients/cpp/client/discovery/instance_list.hpp"
#include "http/client/http_client.hpp"

namespace clusterkit {

// This is the TTL check that a Registration adds to its instance.
struct Heartbeat {
  std::string id;
  Duration ttl, deregisterAfter;
  ServiceStatus status;
};

// This is a response to a request for the changes of a service.
struct ServiceChanges {
  std::string cursor;
  bool full = false;  // If this is set, the changes are the whole list.
  InstanceChanges changes;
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
// These two parse a response, which may be compressed. They throw ClientError if it is malformed.
std::vector<Service> parseInstances(const http::ClientAnswer& response);
ServiceChanges parseServiceChanges(const http::ClientAnswer& response);

}  // namespace clusterkit
