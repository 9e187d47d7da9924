// Authorizes a request in its handler, where the permission depends on the body or on the state
// (RequiredAccess::byHandler). The gate has already authenticated the caller. `by` is a value of Call::by.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/common/router.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit::http {

// Returns the caller's permissions, which may point into `state`. Throws RequestError 401 if the caller's
// token was revoked, or authentication was enabled, after the gate admitted the request.
const std::vector<AccessRule>& permissionsOf(std::string_view by, const ClusterState& state);

// Returns one of the caller's permissions that grants `right` in `area`, whatever its prefix is.
std::optional<AccessRule> somePermission(std::string_view by, const ClusterState& state, AccessArea area,
                                         AccessRight right);

// Throws RequestError 403, which names the missing permission.
[[noreturn]] void refuseWithout(std::string_view by, const std::string& permission);

// Throws RequestError 403 unless the caller has `needed`. Any thread may call it, also in a long poll.
void requirePermission(std::string_view by, const ClusterState& state, const AccessRule& needed);

// Acts as requirePermission() during the call of an endpoint. It refuses only on a current state
// (endpoint_call.hpp), and sets Call::rule, which binds a long poll to this permission.
void authorize(Call& call, const ClusterState& state, const AccessRule& needed);

}  // namespace clusterkit::http
