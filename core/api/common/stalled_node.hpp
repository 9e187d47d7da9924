// Ends long polls at a node whose requests do not complete. Clients must not mistake the silence of such a
// node for "nothing has changed", and have to try another node. Any thread may call this.
#pragma once

#include "api/common/backends.hpp"

namespace clusterkit::http {

// The reason in the `end` event of a stream at a stalled node. Released clients know this word.
inline constexpr std::string_view kStalledReason = "no_leader";

// Throws RequestError (503, no_leader) with what the node waits for, if it is stalled.
void requireNotStalled(const Cluster& api);
// Does the same only if the node's reads do not complete either. While only writes wait, renewals work.
void requireNotCutOff(const Cluster& api);

}  // namespace clusterkit::http
