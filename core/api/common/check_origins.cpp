#include "api/common/check_origins.hpp"

#include <algorithm>
#include <string>

#include "cluster/model/service_moves.hpp"
#include "http/common/client_headers.hpp"
#include "net/source_address.hpp"
#include "services/spec/check_origin.hpp"

namespace clusterkit::http {
namespace {

bool isLocalRegistration(const Request& request) {
  // A remote check could otherwise register a local one, by a request to the node's own address.
  if (request.headers.find(kRemoteCheckHeader) != nullptr) return false;
  // A machine reaches its own secondary IPv4 address from the primary one.
  return isFromOwnMachine(request) || net::sourceAddressToward(request.localAddress) == request.remoteAddress;
}

}  // namespace

void recordOrigins(const Cluster& api, const facade::ServiceApi& services, const Request& request,
                   const NodeId& node, std::span<ServiceCheck> checks) {
  const auto state = api.reader.state();
  if (std::ranges::none_of(checks, opensConnection, &ServiceCheck::spec)) return;
  const bool isLocal = isLocalRegistration(request);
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
