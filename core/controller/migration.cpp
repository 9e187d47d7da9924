#include "controller/migration.hpp"

#include "cluster/codec/upgrade.hpp"

namespace clusterkit {

Migration::Step Migration::next(const ClusterState& state, const IsReachable& isReachable,
                                MonotonicTime now) {
  for (const auto& entry : state.nodes) {
    const NodeSpec& node = entry.value->spec;
    if (levelOf(node.version) >= kMigrationLevel) continue;
    if (node.member == leader_) return {};  // Its own announcement is on the way.
    if (!isReachable(node.member)) continue;
    quietSince_ = now;
    if (now < handOverAt_) return {};
    handOverAt_ = now + kMemberTimeout;
    return {.successor = node.member};
  }
  const FeatureLevel common = commonLevel(state);
  if (common < kMigrationLevel && now - quietSince_ < kMemberTimeout) return {};
  // 0.8 can decode the ordinary command, so the cluster can still be rolled back to it.
  if (common >= kOldestLiveLevel) return {.rise = RaiseLevel{kOldestLiveLevel}};
  return {.rise = MigrateCluster{}};
}

}  // namespace clusterkit
