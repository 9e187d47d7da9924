// Reads the file of cluster.secret_file, which has one secret per line, the newest first.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace clusterkit {

inline constexpr std::size_t kMaxSecrets = 4;

// Reads and parses the file, which other users must not be able to access. Throws std::invalid_argument,
// whose message never contains a part of a secret.
std::vector<std::string> readClusterSecrets(const std::filesystem::path& file);

// Parses the file's text, skipping empty lines and lines that begin with #. Throws std::invalid_argument
// unless there are 1 to kMaxSecrets secrets, each of at least 32 characters that are not all the same.
std::vector<std::string> parseClusterSecrets(std::string_view text);

}  // namespace clusterkit
