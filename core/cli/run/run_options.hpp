// What `lock` and `work` read from their arguments and from the asked node.
#pragma once

#include <clusterkit/types.hpp>
#include <optional>
#include <string>
#include <vector>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// The flag's value, or `time`. Throws UsageError.
Duration timeIn(const Arguments& arguments, const std::string& flag, Duration time);

// The asked node, then the others. Nothing: the caller may not see them, or the node does not know them yet.
std::optional<std::vector<std::string>> nodesOf(http::HttpClient& client);

}  // namespace clusterkit::cli
