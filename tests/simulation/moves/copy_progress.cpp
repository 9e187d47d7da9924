#include "simulation/moves/copy_progress.hpp"

#include "cluster/model/copy_waits.hpp"
#include "controller/placement_view.hpp"
#include "controller/planning/plan_input.hpp"
#include "simulation/invariants/convergence.hpp"

namespace clusterkit::sim {
namespace {

std::string listOf(std::string_view label, std::span<const MemberId> members) {
  std::string line = members.empty() ? "" : ", " + std::string(label);
  for (const MemberId member : members) line += " " + text(member.value);
  return line;
}

std::string listOf(std::string_view label, const std::vector<FillingOwner>& orders) {
  std::string line = orders.empty() ? "" : ", " + std::string(label);
  for (const FillingOwner& one : orders) line += " " + text(one.member.value) + "@" + text(one.order.value);
  return line;
}

std::string whatIsMisplaced(const ClusterState& state) {
  const auto nodes = placementNodes(state, Absences(), FlapDamping(), {}, {});
  std::vector<PlacementNode> present;
  std::ranges::copy_if(nodes, std::back_inserter(present),
                       [&state](const PlacementNode& node) { return state.isLiveMember(node.member); });
  const RebalancePlan plan =
      computePlan({state.partitions, findPlacementStrategy(state.facts->strategy),
                   state.facts->replicationFactor, present, present, zonePriorityOf(state)});
  for (const Move& move : plan.moves)
    if (!std::ranges::is_permutation(move.from, move.to))
      return describeCopies(state, move.partition) + listOf("but placement wants", move.to);
  return {};
}

}  // namespace

std::string whatIsUnfinished(MoveWorld& world, const ProgramFleet& fleet) {
  SimNode* const leader = world.cluster.leader();
  if (leader == nullptr) return "nobody leads";
  const ClusterState& state = leader->coordinator().current();
  if (!state.tracksCopies) return "the cluster tracks no copies";
  if (const std::vector<CopyWait> waits = copyWaits(state); !waits.empty()) return waits.front().reason;
  if (const auto* entry = state.copies.first()) return describeCopies(state, entry->value.partition);
  for (const MemberId member : fleet.members()) {
    StoreProgram* const program = world.machines.at(member).program;
    const NodeRecord* node = state.findNode(member);
    if (program == nullptr || !program->kit().isAdmitted() || node == nullptr ||
        node->condition != OwnerCondition::Works)
      return "the program of member " + text(member.value) + " does not work";
  }
  const std::string missing = whatIsMissing(world.cluster);
  return missing.empty() ? whatIsMisplaced(state) : missing;
}

std::string describeCopies(const ClusterState& state, PartitionId partition) {
  std::string line = toString(partition) + listOf("listed", state.partitions->ownersOf(partition));
  if (const Handoff* move = state.findHandoff(partition)) line += listOf("target", move->target);
  const CopiesRecord* record = state.copies.find(BigEndianKey(partition));
  if (record == nullptr) return line;
  return line + listOf("assigned", record->assigned) + listOf("in sync", record->whole) +
         listOf("copying", record->copying) + listOf("filling", record->filling) +
         listOf("earlier", record->earlier) + listOf("unconfirmed", record->unconfirmed) +
         (record->changedAt ? ", changed at " + text(record->changedAt.value) : "");
}

}  // namespace clusterkit::sim
