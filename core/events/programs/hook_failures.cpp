#include "events/programs/hook_failures.hpp"

namespace clusterkit {

void HookFailures::onThrow(const PartitionChange& change) {
  Call& call = failed_[change.partition];
  if (change.copyToNode == self_) call = Call::OwnCopy;
}

void HookFailures::onSuccess(const PartitionChange& change, const ClusterState& state) {
  const auto found = failed_.find(change.partition);
  if (found == failed_.end()) return;
  const NodeRecord* node = state.findNode(self_);
  const bool owns = node != nullptr && state.partitions->owns(node->spec.member, change.partition);
  if (found->second == Call::Other || change.copyToNode == self_ || !owns) failed_.erase(found);
}

FailedPartitions HookFailures::list() const {
  FailedPartitions list{{}, failed_.size()};
  for (auto at = failed_.begin(); at != failed_.end() && list.named.size() < kMaxNamedFailures; ++at)
    list.named.push_back(toString(at->first));
  return list;
}

}  // namespace clusterkit
