// Decides which cluster secrets a node runs with. The start, a reload and --check-config all decide here.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "options/options.hpp"

namespace clusterkit {

// Returns the secrets of the key secret_file in `cluster`, or none if the key is not set. The file may be
// missing only for a member that has never had a secret, so that a new configuration does not stop a running
// cluster. Throws ConfigError in every other case, and for an invalid file. It blocks on the file system.
std::vector<std::string> loadNodeSecrets(const CheckedOptions& cluster, const std::filesystem::path& dataDir);

// Returns how to get a secret file that does not exist.
std::string missingSecretRemedy(const std::string& file);

}  // namespace clusterkit
