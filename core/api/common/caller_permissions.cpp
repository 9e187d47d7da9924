#include "api/common/caller_permissions.hpp"

#include "api/common/access_gate.hpp"
#include "api/common/endpoint_call.hpp"
#include "api/common/stream_authorization.hpp"
#include "base/text.hpp"
#include "http/common/errors.hpp"

namespace clusterkit::http {
namespace {

// Names the caller as the gate does.
std::string describeCaller(std::string_view by) {
  for (const std::string_view kind : {kByToken, kByCertificate})
    if (by.starts_with(kind)) return std::string(kind) + inQuotes(by.substr(kind.size()));
  return "this request";
}

}  // namespace

const std::vector<AccessRule>& permissionsOf(std::string_view by, const ClusterState& state) {
  if (const AccessToken* token = tokenOf(by, state)) return token->rules;
  // A node without a state knows no token, and the gate has decided for it.
  if (by.starts_with(kByOperator) || !state.exists()) return everyRule();
  if (by.starts_with(kByToken))
    throw RequestError(ErrorCode::unauthorized, describeCaller(by) + " was revoked", Applied::no);
  if (state.accessClosed)
    throw RequestError(ErrorCode::unauthorized,
                       "authentication is required, and no permissions are defined for " + describeCaller(by),
                       Applied::no);
  return everyRule();
}

std::optional<AccessRule> somePermission(std::string_view by, const ClusterState& state, AccessArea area,
                                         AccessRight right) {
  for (const AccessRule& rule : permissionsOf(by, state))
    if (rule.area == area && rule.right >= right) return AccessRule{area, right, rule.prefix};
  return std::nullopt;
}

void refuseWithout(std::string_view by, const std::string& permission) {
  throw RequestError(ErrorCode::forbidden, describeCaller(by) + " lacks the permission " + permission,
                     Applied::no);
}

void requirePermission(std::string_view by, const ClusterState& state, const AccessRule& needed) {
  if (!permits(permissionsOf(by, state), needed)) refuseWithout(by, textOf(needed));
}

void authorize(Call& call, const ClusterState& state, const AccessRule& needed) {
  if (!permits(permissionsOf(call.by, state), needed)) {
    requireCurrentState(call);
    refuseWithout(call.by, textOf(needed));
  }
  call.rule = needed;
}

}  // namespace clusterkit::http
