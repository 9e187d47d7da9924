// Raises the cluster's feature level. notYet() (upgrade.hpp) has already checked that all members know it.
#include <algorithm>

#include "cluster/apply/apply_copies.hpp"
#include "cluster/model/consul_values.hpp"
#include "cluster/quota/watch_mark.hpp"

namespace clusterkit {

Outcome applyBody(ApplyStep& step, const RaiseLevel& command) {
  const FeatureLevel before = step.state.level;
  // The command may come twice, for example from the leader and from an operator.
  step.state.level = std::max(before, command.level);
  if (before < kServiceRecordLevel && step.state.level >= kServiceRecordLevel) storeServicesOfNodes(step);
  if (before < kOwnerHistoryLevel) markOwnerHistory(step, HistoryMark::Upgrade);
  if (before < kStoreLevel && tracksStores(step.state)) beginToTrackApplications(step);
  if (before < kWatchMarkLevel && step.state.level >= kWatchMarkLevel) applyBody(step, renewWatchMark());
  if (before < kApplicationLevel) followAnotherService(step);
  if (before < kReplacedNodesLevel && step.state.level >= kReplacedNodesLevel) step.nodesChanged = true;
  if (before < kSingleNodeLevel && step.state.level >= kSingleNodeLevel) {
    step.nodesChanged = true;
    step.state.topologyIndex = step.index;
  }
  // Until now, each node has known only the deletions since the snapshot that it last loaded.
  if (before < kConsulIndexLevel && step.state.level >= kConsulIndexLevel) countConsulAsChanged(step.state);
  return {};
}

Outcome applyBody(ApplyStep& step, const MigrateCluster&) {
  return applyBody(step, RaiseLevel{kOldestLiveLevel});
}

}  // namespace clusterkit
