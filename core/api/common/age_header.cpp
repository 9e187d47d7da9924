#include "api/common/age_header.hpp"

#include <algorithm>
#include <chrono>

#include "http/common/client_headers.hpp"

namespace clusterkit::http {
namespace {

bool carriesAge(std::string_view path) {
  static constexpr std::string_view kRoots[] = {
      "/v1/lookup",     "/v1/map",     "/cluster",  "/v1/services", "/v1/prometheus-targets",
      "/v1/partitions", "/partitions", "/v1/nodes", "/nodes"};
  return std::ranges::any_of(kRoots, [path](std::string_view root) {
    return path.starts_with(root) && (path.size() == root.size() || path[root.size()] == '/');
  });
}

}  // namespace

void addAgeHeader(const Cluster& api, const Request& request, Response& response) {
  const bool reads = request.method == Method::get || request.method == Method::head;
  if (!reads || response.status >= 400 || !carriesAge(request.path)) return;
  if (std::ranges::any_of(response.headers, [](const Header& one) { return one.name == kAgeHeader; })) return;
  const auto age =
      api.local.stateAge(response.position ? std::optional(response.position->epoch) : std::nullopt);
  response.with(kAgeHeader,
                age ? std::to_string(std::chrono::ceil<std::chrono::milliseconds>(*age).count()) : "unknown");
}

}  // namespace clusterkit::http
