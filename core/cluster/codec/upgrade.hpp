// What a cluster of mixed versions may do, and which members hold it back. A member that is down counts too,
// because it returns with the version that it had.
#pragma once

#include <optional>
#include <string>

#include "cluster/model/command.hpp"
#include "cluster/model/outcome.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

// Versions of this level or a later one migrate older data, and can decode MigrateCluster.
inline constexpr FeatureLevel kMigrationLevel = 8;

// Returns true while the state is that of an older release, which a node replays but does not serve.
inline bool isMigrating(const ClusterState& state) {
  return state.exists() && state.level < kOldestLiveLevel;
}
// Returns why a migrating node does not serve, and what the operator may have to do.
std::string migrationText(const ClusterState& state);
// Returns true for the commands that a migrating node may propose: announcements and the rise.
bool isPartOfMigration(const CommandBody& command);
// Returns the highest level that all members know, or 0 if there are no members.
FeatureLevel commonLevel(const ClusterState& state);
// Returns the highest level that this version or any member knows.
FeatureLevel newestLevel(const ClusterState& state);
// Lists the members below `level` for a message, such as "node-2 (0.1.0), node-3 (0.1.0, down)". Returns an
// empty string if there are none.
std::string membersBelow(const ClusterState& state, FeatureLevel level);
// Returns why the version of `node` is too old for the cluster, or an empty string if it is accepted.
std::string tooOld(const ClusterState& state, const NodeSpec& node);
// Returns the refusal of a command that needs a higher feature level than the cluster has, or that would
// raise the level above a member's. Returns nullopt if the command may be proposed and applied.
std::optional<Outcome> notYet(const ClusterState& state, const CommandBody& command);

}  // namespace clusterkit
