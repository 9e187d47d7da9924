#include "api/common/check_origins.hpp"

#include <string>

#include "cluster/model/service_moves.hpp"
#include "http/common/client_headers.hpp"
#include "services/spec/check_origin.hpp"

namespace clusterkit::http {

void recordOrigins(const Cluster& api, const facade::ServiceApi& services, const Request& request,
                   const NodeId& node, std::span<ServiceCheck> checks) {
  const auto state = api.reader.state();
  // A remote check could otherwise register a local one, by a request to the node's own address.
  const bool isLocal = isFromOwnMachine(request) && request.headers.find(kRemoteCheckHeader) == nullptr;
  ServiceRecord remote;
  remote.node = node;
  for (ServiceCheck& check : checks) {
    if (!opensConnection(check.spec)) continue;
    check.spec.origin = isLocal ? api.local.node().id : std::string(kRemoteOrigin);
    if (isRemoteOn(*state, node, check.spec)) remote.checks.emplace_back(check).spec.origin = kRemoteOrigin;
    if (state->level < kCheckOriginLevel) check.spec.origin.clear();
  }
  if (remote.checks.empty()) return;
  if (const std::string refusal = services.refusalOf(remote); !refusal.empty()) refuseRequest(refusal);
}

}  // namespace clusterkit::http
