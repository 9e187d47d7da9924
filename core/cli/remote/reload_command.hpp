// `clusterkit reload`: the asked node takes its configuration as it is now.
#pragma once

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

void reload(const Session& session, const std::vector<std::string>& arguments);

}  // namespace clusterkit::cli
