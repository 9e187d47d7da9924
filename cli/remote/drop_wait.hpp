// The last step of `clusterkit drain --wait`: the drained node's hook drops the partitions that have moved.
#pragma once

#include <string>

#include "cli/common/waiting.hpp"

namespace clusterkit::cli {

// Blocks for at most `timeout`, while the node has drops to do and its hook works. `left` is the response to
// GET /v1/nodes/{id} that shows the node as drained. Returns a sentence that says why the node's server may
// still have data, or "" if the drops are done or the node has no hooks. The drain has succeeded either way,
// so a failed request is returned as such a sentence too.
std::string awaitDrops(const Session& session, const http::ClientAnswer& left, Duration timeout);

}  // namespace clusterkit::cli
