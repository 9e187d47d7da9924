#include "api/admin/map_lease.hpp"

#include <algorithm>
#include <chrono>

#include "cluster/model/primary_lease.hpp"
#include "http/common/client_headers.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {

void addLeaseHeaders(const facade::Cluster& api, Duration waited, Response& response) {
  if (response.status >= 400 || !response.position) return;
  if (std::ranges::any_of(response.headers, [](const Header& one) { return one.name == kNodeHeader; }))
    return;
  response.with(kNodeHeader, percentEncode(api.local.identity().first));
  if (!fencesPrimaries(*api.reader.state())) return;
  const Duration left = api.local.leaseLeft(response.position->index);
  const auto lease = std::chrono::floor<std::chrono::milliseconds>(left > Duration() ? waited + left : left);
  response.with(kLeaseHeader, std::to_string(lease.count()));
}

}  // namespace clusterkit::http
