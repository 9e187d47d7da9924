// The data folder of a real node, to be opened by later versions.
#pragma once

#include <filesystem>

namespace clusterkit::formats {

// Runs four nodes of this version on loopback addresses until one is left, stops that one, and writes its data
// folder (data-folder.tar.gz), its backup (backup) and what its HTTP API told of it (expected.json) into `folder`.
// Takes some ten seconds; throws when something does not come about.
void writeDataFolder(const std::filesystem::path& folder);

}  // namespace clusterkit::formats
