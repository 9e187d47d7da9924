// Sets and removes pins. No partition moves here: the leader's plans follow the pins.
#include <vector>

#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {
namespace {

// Returns why the node cannot become a primary now, or an empty string if it can.
std::string whyNoPrimary(const NodeRecord& node) {
  if (node.drainRequested) return "is being drained";
  if (!isPlaceable(node.status)) return "is " + std::string(toString(node.status));
  return node.spec.weight == 0 ? "has the weight 0" : "";
}

}  // namespace

void notePinsReached(ApplyStep& step, const std::vector<OwnerChange>& changes) {
  ClusterState& state = step.state;
  if (state.pins.empty()) return;
  for (const OwnerChange& change : changes) {
    const PrimaryPin* pin = state.findPin(change.partition);
    if (pin == nullptr || pin->reached) continue;
    if (pin->node == state.nodeIdOf(state.partitions->primaryOf(change.partition)))
      put(state.pins, step.seed(), PrimaryPin{pin->partition, pin->node, pin->pinnedAt, true});
  }
}

void dropPinsTo(ApplyStep& step, const NodeId& node) {
  std::vector<PartitionId> pinned;
  for (const auto& entry : step.state.pins)
    if (entry.value.node == node) pinned.push_back(entry.value.partition);
  for (const PartitionId partition : pinned) step.state.pins.erase(BigEndianKey(partition));
}

Outcome applyBody(ApplyStep& step, const PinPrimary& command) {
  ClusterState& state = step.state;
  const PartitionId partition = command.partition;
  if (!state.partitions->contains(partition))
    return refused(OutcomeCode::NotFound, toString(partition) + " does not exist");
  if (command.node.empty()) {
    if (state.findPin(partition) == nullptr) return {};
    state.pins.erase(BigEndianKey(partition));
    state.topologyIndex = step.index;
    return {};
  }
  const NodeRecord* node = state.findNode(command.node);
  if (node == nullptr) return refused(OutcomeCode::NotFound, "there is no node " + command.node);
  if (const std::string why = whyNoPrimary(*node); !why.empty()) {
    return refused(OutcomeCode::NodeUnavailable,
                   "node " + command.node + " " + why + ", and cannot become a primary");
  }
  const bool moves =
      state.pendingMoves.find(BigEndianKey(partition)) != nullptr || state.findHandoff(partition) != nullptr;
  const bool reached = !moves && state.partitions->primaryOf(partition) == node->spec.member;
  put(state.pins, step.seed(), PrimaryPin{partition, command.node, step.index, reached});
  state.topologyIndex = step.index;
  return {};
}

std::optional<AuditView> auditOf(const ClusterState& state, const PinPrimary& command) {
  const PrimaryPin* pin = state.findPin(command.partition);
  return AuditView{toString(command.partition), {{"pinned_to", pin != nullptr ? pin->node : NodeId()}}};
}

}  // namespace clusterkit
