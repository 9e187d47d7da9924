// Tells from a data directory whether its node has run with a cluster secret. The functions block.
#pragma once

#include <filesystem>

namespace clusterkit {

// A node with a cluster secret generates its transport key in this file of the data directory.
inline constexpr const char* kTransportKeyFile = "transport.key";

// Returns true only if the directory proves that its node is a member of a cluster and has never had a
// secret. Throws NodeFailure if the directory cannot be read.
bool isMemberWithoutSecret(const std::filesystem::path& dataDir);

// Records that a reload gives the node its first secret. This is needed because the transport generates its
// key only at the next start. Throws std::system_error.
void markSecretLoaded(const std::filesystem::path& dataDir);

}  // namespace clusterkit
