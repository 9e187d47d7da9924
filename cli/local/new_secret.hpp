// `clusterkit new secret FILE`: writes the file for cluster.secret_file.
#pragma once

#include <filesystem>

namespace clusterkit::cli {

// Creates a file with one random secret, which only its owner can read. Throws UsageError if the file exists.
void writeSecret(const std::filesystem::path& file);

// Puts a new secret above those in the file, which keeps its owner and mode. Throws UsageError if the file is
// not a valid secret file, or already has the maximum number of secrets.
void addSecret(const std::filesystem::path& file);

}  // namespace clusterkit::cli
