// What `lock` and `work` read from their arguments and from the node.
#pragma once

#include <clusterkit/types.hpp>
#include <string>
#include <vector>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// Returns the flag's last value as a duration, or `time` without the flag. Throws UsageError.
Duration parseTime(const Arguments& arguments, const std::string& flag, Duration time);

struct KnownNodes {
  // The session's node, then those that the user has named, then those that the node has listed.
  std::vector<std::string> addresses;
  std::string whyNoOthers = {};  // Why the node is the only one known; empty if there is no such problem.
};
// Asks the session's node for the other nodes. Throws http::ClientError if it cannot be reached.
KnownNodes nodesOf(const Session& session);
bool usesTls(const http::ClientAccess& access);
// Returns false if following would send a token in plain text to nodes that the token may not even list. The
// given node may be the end of a tunnel.
bool mayFollowMembers(const http::ClientAccess& access, const KnownNodes& nodes);

}  // namespace clusterkit::cli
