#include "api/access/discovery_routes.hpp"

#include <algorithm>
#include <array>

namespace clusterkit::http {
namespace {

constexpr auto kPatterns = std::to_array<std::string_view>(
    {// These are the routes of the Go library.
     "/cluster", "/nodes", "/partitions", "/partitions/stats", "/consensus/leader", "/consensus/stats",
     "/health/detailed", "/metrics",
     // These serve lookups and maps.
     "/v1/lookup", "/v1/map", "/v1/nodes", "/v1/nodes/{id}", "/v1/partitions", "/v1/partitions/{id}",
     "/v1/groups/{group}/map",
     // These serve services. Consul's clients learn their datacenter from /v1/agent/self.
     "/v1/services", "/v1/services/{name}", "/v1/prometheus-targets", "/v1/agent/self",
     // This tells a client that the cluster is protected.
     "/v1/access/self"});
constexpr auto kConsulPrefixes =
    std::to_array<std::string_view>({"/v1/catalog/", "/v1/health/", "/v1/agent/health/", "/v1/status/"});

}  // namespace

bool isDiscovery(Method method, std::string_view pattern) {
  const auto begins = [pattern](std::string_view prefix) { return pattern.starts_with(prefix); };
  return method == Method::get &&
         (std::ranges::contains(kPatterns, pattern) || std::ranges::any_of(kConsulPrefixes, begins));
}

}  // namespace clusterkit::http
