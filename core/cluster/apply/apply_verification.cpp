// Tracks which application stores are known to work. After a power cut, the state still shows all of them as
// healthy, including those that will never return.
#include "cluster/apply/apply_copies.hpp"

namespace clusterkit {
namespace {

void setUnverified(ApplyStep& step, const NodeRecord& old, bool unverified) {
  if (old.unverified == unverified) return;
  const auto node = std::make_shared<NodeRecord>(old);
  node->unverified = unverified;
  putNode(step, node);
}

}  // namespace

bool needsVerification(const ClusterState& state, MemberId member) {
  return state.level >= kVerifiedApplicationsLevel && isSafe(state) && state.partitions->ownsAny(member);
}

void unverifyOwners(ApplyStep& step) {
  const auto nodes = step.state.nodes;
  for (const auto& entry : nodes) {
    if (!needsVerification(step.state, entry.value->spec.member)) continue;
    step.spend();
    setUnverified(step, *entry.value, true);
  }
}

void shrinkToward(ApplyStep& step, MemberId member) {
  const ClusterState& state = step.state;
  if (state.level < kVerifiedApplicationsLevel || state.copies.empty() || !isKnownToWork(state, member))
    return;
  step.spendOnPartitionsOf(member);
  CopyChanges changes(step, ChangeReason::Failover);
  for (const PartitionId partition : state.partitions->ownedBy(member))
    if (const PartitionCopies copies = state.copiesOf(partition);
        copies.hasOutgoing() && copies.isWhole(member))
      changes.of(partition);  // commit() does the rest.
  changes.commit();
}

Outcome applyBody(ApplyStep& step, const VerifyStore& command) {
  const NodeRecord* node = step.state.findNode(command.member);
  if (node == nullptr || node->spec.boot != command.boot || !isLive(node->status))
    return refused(OutcomeCode::StaleNode, "this run of the node is not up");
  if (!node->unverified) return {};
  setUnverified(step, *node, false);
  shrinkToward(step, command.member);
  return {};
}

}  // namespace clusterkit
