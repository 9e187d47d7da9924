// What a cluster of mixed versions may do, and which members keep it from more. Every member counts, also one
// that is down: it comes back with the version that it had.
#pragma once

#include <optional>
#include <string>

#include "cluster/model/command.hpp"
#include "cluster/model/outcome.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

// The highest level that all members know.
FeatureLevel commonLevel(const ClusterState& state);
// The highest that this version or a member knows.
FeatureLevel newestLevel(const ClusterState& state);
// Members with a lower level, for people: "node-2 (0.1.0), node-3 (0.1.0, down)"; empty: none.
std::string membersBelow(const ClusterState& state, FeatureLevel level);
// Why this node's version is not taken in any more; empty: it is.
std::string tooOld(const ClusterState& state, const NodeSpec& node);
// The refusal of a command that older members would not understand; none: it may be proposed and applied.
std::optional<Outcome> notYet(const ClusterState& state, const CommandBody& command);

}  // namespace clusterkit
