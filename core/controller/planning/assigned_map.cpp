#include "controller/planning/assigned_map.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace clusterkit {

const std::shared_ptr<const PartitionMap>& AssignedMap::update(const ClusterState& state) {
  if (!state.tracksCopies || !listed_) {
    *this = {};
    assigned_ = listed_ = state.partitions;
    if (!state.tracksCopies) return assigned_;
  }
  std::vector<PartitionId> touched =
      state.partitions->changedSince(*std::exchange(listed_, state.partitions));
  const auto touch = [&touched](const auto* before, const auto* after) {
    touched.push_back((after != nullptr ? after : before)->value.partition);
  };
  state.copies.forEachChangeSince(std::exchange(copies_, state.copies), touch);
  state.handoffs.forEachChangeSince(std::exchange(handoffs_, state.handoffs), touch);
  std::ranges::sort(touched);
  touched.erase(std::unique(touched.begin(), touched.end()), touched.end());
  std::vector<OwnerChange> changes;
  for (const PartitionId partition : touched)
    if (Owners owners = assignedOwners(state, partition);
        !std::ranges::equal(owners, assigned_->ownersOf(partition)))
      changes.push_back({partition, std::move(owners)});
  if (!changes.empty()) assigned_ = std::make_shared<const PartitionMap>(assigned_->withOwners(changes));
  return assigned_;
}

}  // namespace clusterkit
