// Ends long polls at a node whose requests do not complete. Silence from such a node must not pass for "nothing has
// changed", and the client has to try another node. [any]
#pragma once

#include "api/common/backends.hpp"

namespace clusterkit::http {

// The reason in the `end` event of a stream at a stalled node. Released clients know this word.
inline constexpr std::string_view kStalledReason = "no_leader";

// Throws RequestError (503, no_leader) with what the node waits for, if it is stalled.
void requireNotStalled(const Cluster& api);

}  // namespace clusterkit::http
