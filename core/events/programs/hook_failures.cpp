#include "events/programs/hook_failures.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {

FailedPartitions namedFailures(const FailedCalls& failed) {
  FailedPartitions list{{}, failed.errors.size()};
  for (const auto& [partition, error] : failed.errors) {
    if (list.named.size() == kMaxNamedFailures) break;
    list.named.push_back(toString(partition));
    list.errors.push_back(error);
  }
  return list;
}

void HookFailures::onFailure(const PartitionChange& change, std::string error) {
  failed_.errors[change.partition] = std::move(error);
  if (change.copyToNode == self_) ownCopies_.insert(change.partition);
  topologyIndex_ = {};
}

void HookFailures::onSuccess(const PartitionChange& change, const ClusterState& state) {
  if (change.copyToNode != self_ && ownCopies_.contains(change.partition) && needs(state, change.partition))
    return;
  failed_.errors.erase(change.partition);
  ownCopies_.erase(change.partition);
}

void HookFailures::onState(const ClusterState& state) {
  if (!state.tracksCopies || std::exchange(topologyIndex_, state.topologyIndex) == state.topologyIndex)
    return;
  std::erase_if(ownCopies_, [&](PartitionId partition) {
    return !needs(state, partition) && failed_.errors.erase(partition) > 0;
  });
}

bool HookFailures::needs(const ClusterState& state, PartitionId partition) const {
  const NodeRecord* node = state.findNode(self_);
  return node != nullptr && needsData(state, node->spec.member, partition);
}

}  // namespace clusterkit
