// The cluster's feature level rises. That all members know the new one is checked before (upgrade.hpp, notYet).
#include <algorithm>

#include "cluster/apply/apply_copies.hpp"

namespace clusterkit {

Outcome applyBody(ApplyStep& step, const RaiseLevel& command) {
  const FeatureLevel before = step.state.level;
  step.state.level = std::max(before, command.level);  // decided twice, say by leader and operator
  if (before == 0 && step.state.level > 0) storeServicesOfNodes(step);
  if (before < kOwnerHistoryLevel) markOwnerHistory(step, HistoryMark::Upgrade);
  if (before < kStoreLevel && tracksStores(step.state)) beginToTrackStores(step);
  return {};
}

}  // namespace clusterkit
