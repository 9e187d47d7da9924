#include "cluster/codec/upgrade.hpp"

#include <algorithm>

#include "cluster/codec/command_codec.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kNamed = 20;  // A message names at most this many members.

std::string text(FeatureLevel level) { return "feature level " + std::to_string(level); }

}  // namespace

std::string migrationText(const ClusterState& state) {
  const std::string older = membersBelow(state, kMigrationLevel);
  return "this node is migrating data of " + text(state.level) +
         (older.empty() ? "" : "; it needs a leader, and that these nodes are upgraded or stopped: " + older);
}

bool isPartOfMigration(const CommandBody& command) {
  return std::holds_alternative<AnnounceLeader>(command) || std::holds_alternative<AddNode>(command) ||
         std::holds_alternative<RejoinNode>(command) || std::holds_alternative<RaiseLevel>(command) ||
         std::holds_alternative<MigrateCluster>(command);
}

FeatureLevel commonLevel(const ClusterState& state) {
  if (state.nodes.empty()) return 0;
  FeatureLevel level = levelOf(state.nodes.first()->value->spec.version);
  for (const auto& entry : state.nodes) level = std::min(level, levelOf(entry.value->spec.version));
  return level;
}

std::string membersBelow(const ClusterState& state, FeatureLevel level) {
  std::string members;
  std::size_t count = 0;
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    if (levelOf(node.spec.version) >= level || ++count > kNamed) continue;
    if (!members.empty()) members += ", ";
    members += node.spec.id + " (" + node.spec.version;
    if (!isLive(node.status)) members.append(", ").append(toString(node.status));
    members += ')';
  }
  return count > kNamed ? members + " and " + std::to_string(count - kNamed) + " more" : members;
}

std::string tooOld(const ClusterState& state, const NodeSpec& node) {
  if (levelOf(node.version) >= state.level) return {};
  return "node " + node.id + " runs version " + node.version + " of " + text(levelOf(node.version)) +
         ", the cluster is at " + text(state.level) + ": upgrade the node";
}

FeatureLevel newestLevel(const ClusterState& state) {
  FeatureLevel newest = kNewestLevel;
  for (const auto& entry : state.nodes) newest = std::max(newest, levelOf(entry.value->spec.version));
  return newest;
}

std::optional<Outcome> notYet(const ClusterState& state, const CommandBody& command) {
  const auto* rise = std::get_if<RaiseLevel>(&command);  // It may name a level that only newer members know.
  if (!state.exists() || (state.level >= kNewestLevel && !rise)) return std::nullopt;
  const FeatureLevel needed = rise ? std::max(rise->level, kFirstLevel) : levelNeededBy(command);
  if (needed <= state.level) return std::nullopt;
  const std::string older = membersBelow(state, needed);
  if (rise && older.empty()) return std::nullopt;
  Outcome refusal{OutcomeCode::UpgradeNeeded, state.appliedIndex, 0, {}};
  refusal.message = rise ? "the upgrade cannot be finished"
                         : std::string(commandName(command)) + " needs " + text(needed) +
                               ", the cluster is at " + text(state.level);
  refusal.message += older.empty() ? ": all nodes are upgraded, 'clusterkit upgrade finish' raises it"
                                   : ": upgrade or remove " + older;
  return refusal;
}

}  // namespace clusterkit
