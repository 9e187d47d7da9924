#include "config/node_secrets.hpp"

#include <stdexcept>

#include "base/node_failure.hpp"
#include "base/text.hpp"
#include "config/sections/cluster_secrets.hpp"
#include "datadir/secret_history.hpp"

namespace fs = std::filesystem;

namespace clusterkit {

std::vector<std::string> loadNodeSecrets(const CheckedOptions& cluster, const fs::path& dataDir) try {
  if (!cluster.has("secret_file")) return {};
  const std::string& file = cluster.text("secret_file");
  std::error_code error;  // readClusterSecrets() reports any error other than a missing file.
  if (fs::status(file, error).type() != fs::file_type::not_found) return readClusterSecrets(file);
  if (isMemberWithoutSecret(dataDir)) return {};
  throw cluster.fault("secret_file", "does not exist; " + missingSecretRemedy(file));
} catch (const std::invalid_argument& error) {
  throw cluster.fault("secret_file", error.what());
} catch (const NodeFailure& error) {
  throw cluster.fault("secret_file", std::string("does not exist, and ") + error.what());
}

std::string missingSecretRemedy(const std::string& file) {
  return "copy it from another node, or if no node has one, run: clusterkit new secret " + oneLine(file);
}

}  // namespace clusterkit
