// The file `diverged` marks a data directory that has committed writes which its cluster's leader lacks. That
// happens when either of the two runs on an old copy of its directory, and only the operator knows which.
//
// A restarted node would let that leader overwrite the last copy of those writes, and supervisors restart
// nodes by themselves. So a marked directory does not start. The mark holds the cluster's ID, and a recovery,
// which changes that ID, ends its effect. The functions block.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "clusterkit/types.hpp"

namespace clusterkit {

// Returns whether a consensus plugin has failed because the leader contradicts a committed entry.
bool showsDivergence(std::string_view failure);
// Writes the mark. Throws std::system_error.
void markDiverged(const std::filesystem::path& dataDir, ClusterId cluster);
bool isMarkedDiverged(const std::filesystem::path& dataDir, ClusterId cluster);
// Returns what has happened, and the operator's two choices.
std::string divergenceAdvice(const std::filesystem::path& dataDir);

}  // namespace clusterkit
