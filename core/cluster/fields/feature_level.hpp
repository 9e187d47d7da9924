// Feature levels let a cluster run while its nodes are upgraded one by one. The replicated state has a level.
// Until a command raises it, apply does only what the older nodes also do. Level 0 is version 0.1.0.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace clusterkit {

using FeatureLevel = std::uint32_t;
// The highest level that this version knows. It rises by one with each release that replicates something new.
inline constexpr FeatureLevel kNewestLevel = 8;

// The lowest level at which a node serves, that of 0.8. Below it, a node only replays and migrates its data.
inline constexpr FeatureLevel kOldestLiveLevel = 7;

// The lowest level that a command can raise the cluster to. Older versions have no levels.
inline constexpr FeatureLevel kFirstLevel = 1;

// Appends `level` to a version as semver build metadata, such as "0.1.0+level.1". Members announce their
// level this way.
std::string versionWithLevel(std::string_view version, FeatureLevel level);
// Returns the level that a version names, or 0 if it names none.
FeatureLevel levelOf(std::string_view version);
// Returns the message for a cluster whose `level` is too high for this version.
std::string tooNew(FeatureLevel level);

}  // namespace clusterkit
