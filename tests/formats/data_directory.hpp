// Writes the data directory of a real node, which later versions must be able to open.
#pragma once

#include <filesystem>

namespace clusterkit::formats {

// Runs four nodes of this version on loopback addresses until one is left, and stops that one. Writes its
// data directory (data-folder.tar.gz), its backup (backup) and its HTTP API's responses (expected.json) into
// `directory`. Takes about ten seconds, and throws if a step does not complete.
void writeDataDirectory(const std::filesystem::path& directory);

}  // namespace clusterkit::formats
