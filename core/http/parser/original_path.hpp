// Undoes the normalization of a path by a reverse proxy. Pure.
//
// A proxy may decode a path, merge its slashes and resolve its dot segments, which turns the key "a/../b"
// into "b". Clients therefore repeat such a path in a header. The header is accepted only if both paths have
// the same normal form, so it cannot reach a path that the proxy's own rules would have refused.
#pragma once

#include <optional>

#include "http/common/message.hpp"

namespace clusterkit::http {

// Replaces `request.path` by the path in kPathHeader, if there is one. Returns an error if that header is
// malformed, or if normalization does not explain the difference.
std::optional<Error> restoreOriginalPath(Request& request);

}  // namespace clusterkit::http
