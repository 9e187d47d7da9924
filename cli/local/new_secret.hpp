// `clusterkit new secret FILE`: the file of cluster.secret_file.
#pragma once

#include <filesystem>

namespace clusterkit::cli {

// A new file with one random secret, which only its owner can read. Throws UsageError when the file exists.
void writeSecret(const std::filesystem::path& file);

// Puts a new secret above those in the file, which keeps its owner and mode. Throws UsageError when the file is none of
// these, or is full.
void addSecret(const std::filesystem::path& file);

}  // namespace clusterkit::cli
