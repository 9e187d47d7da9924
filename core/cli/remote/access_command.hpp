// `clusterkit access` and `clusterkit token`: who may do what in the cluster.
#pragma once

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

void showAccess(const Session& session, const std::vector<std::string>& arguments);
void closeAccess(const Session& session, const std::vector<std::string>& arguments);
void openAccess(const Session& session, const std::vector<std::string>& arguments);

// Writes the token, and nothing else, to the output: the only time that anybody sees its secret.
void newToken(const Session& session, const std::vector<std::string>& arguments);
void listTokens(const Session& session, const std::vector<std::string>& arguments);
void revokeToken(const Session& session, const std::vector<std::string>& arguments);

}  // namespace clusterkit::cli
