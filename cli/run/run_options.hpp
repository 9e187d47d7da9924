// What `lock` and `work` read from their arguments and from the asked node.
#pragma once

#include <clusterkit/types.hpp>
#include <string>
#include <vector>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// The flag's value, or `time`. Throws UsageError.
Duration parseTime(const Arguments& arguments, const std::string& flag, Duration time);

struct KnownNodes {
  std::vector<std::string> addresses;  // the asked node, those that the user has named, then the others
  std::string whyNoOthers = {};        // empty: the node has listed them
};
KnownNodes nodesOf(const Session& session);

}  // namespace clusterkit::cli
