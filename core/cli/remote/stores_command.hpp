// Commands about the applications' stores: `stores`, `adopt`, `promote`.
#pragma once

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

void listStores(const Session& session, const std::vector<std::string>& arguments);
void adopt(const Session& session, const std::vector<std::string>& arguments);
void promote(const Session& session, const std::vector<std::string>& arguments);

}  // namespace clusterkit::cli
