// `clusterkit new certificates`: an authority and certificates for a test cluster, as files.
#pragma once

#include <string>
#include <vector>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// FOLDER, and NAME, NAME=HOST,… or --client NAME, each once or more. An authority that is in the folder signs; else there
// is a new one. Prints the configuration that uses the files. Touches no file that is there.
void newCertificates(const Session& session, const std::vector<std::string>& arguments);

}  // namespace clusterkit::cli
