// The file of cluster.secret_file: one secret a line, the newest first. [ctl]
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace clusterkit {

inline constexpr std::size_t kMaxSecrets = 4;

// Throws std::invalid_argument with what is wrong, and never with a part of a secret.
std::vector<std::string> readClusterSecrets(const std::filesystem::path& file);

// Of the file's text. Empty lines and those that begin with # are none.
std::vector<std::string> parseClusterSecrets(std::string_view text);

}  // namespace clusterkit
