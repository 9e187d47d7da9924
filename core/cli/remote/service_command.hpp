// `clusterkit service list`, `register` and `deregister`.
#pragma once

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

void listServices(const Session& session, const std::vector<std::string>& arguments);
// Arguments: NAME and options; a wrong one is refused with all that there are.
void registerService(const Session& session, const std::vector<std::string>& arguments);
void deregisterService(const Session& session, const std::vector<std::string>& arguments);

}  // namespace clusterkit::cli
