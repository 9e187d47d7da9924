#include "controller/left_behind_moves.hpp"

#include <algorithm>
#include <map>

namespace clusterkit {
namespace {

// With one copy, a hook may replace what its target has, and a merge would override newer writes.
bool overwritesData(const ClusterState& state, const Move& move) {
  const auto hasData = [&](MemberId target) { return hasLeftBehind(state, target, move.partition); };
  return state.facts->replicationFactor == 1 && !move.from.empty() &&
         std::ranges::any_of(move.added(), hasData);  // rule LeftBehindDataStays
}

// Returns no target if the present owner may keep the partition.
Owners otherTargets(const ClusterState& state, const Move& move) {
  const auto mayOwn = [&state](const NodeRecord& node) {
    return !node.drainRequested && node.spec.weight > 0 && storeWorks(state, node.spec.member);
  };
  if (const NodeRecord* owner = state.findNode(move.from.front()); owner != nullptr && mayOwn(*owner))
    return {};
  Owners targets;
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    if (isPlaceable(node.status) && mayOwn(node) && !hasLeftBehind(state, node.spec.member, move.partition))
      targets.push_back(node.spec.member);
  }
  return targets;
}

}  // namespace

void avoidLeftBehindData(const ClusterState& state, RebalancePlan& plan) {
  const auto overwrites = [&state](const Move& move) { return overwritesData(state, move); };
  if (std::ranges::none_of(plan.moves, overwrites)) return;
  std::map<MemberId, double> partitions;
  for (std::uint32_t p = 0; p < state.partitions->partitionCount(); ++p)
    ++partitions[state.partitions->primaryOf(PartitionId(p))];
  for (const Move& move : plan.moves)
    if (!overwrites(move))
      for (const MemberId target : move.added()) ++partitions[target];
  const auto load = [&](MemberId member) {
    return (partitions[member] + 1) / state.findNode(member)->spec.weight;
  };
  for (Move& move : plan.moves) {
    const Owners targets = overwrites(move) ? otherTargets(state, move) : Owners();
    if (targets.empty()) continue;
    move.to = {*std::ranges::min_element(targets, {}, load)};
    ++partitions[move.to.front()];
  }
  std::erase_if(plan.moves, overwrites);
}

bool waitsForAdoption(const ClusterState& state, const Move& move) {
  return overwritesData(state, move) && otherTargets(state, move).empty();
}

}  // namespace clusterkit
