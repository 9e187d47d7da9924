// Feature levels let a cluster run while its nodes are upgraded one after the other. The replicated state has a
// level; until a command has raised it, apply does only what the older nodes do, too. Level 0 is version 0.1.0.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace clusterkit {

using FeatureLevel = std::uint32_t;
// The highest that this version knows. One more with each release that replicates something new.
inline constexpr FeatureLevel kNewestLevel = 3;

inline constexpr FeatureLevel kFirstLevel = 1;  // that a command has raised: older versions have none

// Members tell their level in their version, as semver's build metadata: "0.1.0+level.1".
std::string versionWithLevel(std::string_view version, FeatureLevel level);
// 0 for a version that names none.
FeatureLevel levelOf(std::string_view version);
// Why this version cannot go on where this level was reached.
std::string tooNew(FeatureLevel level);

}  // namespace clusterkit
