#include "cluster/apply/tracking/tracked_changes.hpp"

#include <algorithm>
#include <tuple>
#include <vector>

#include "cluster/apply/apply_moves.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {

TrackedCopies& TrackedChanges::of(PartitionId partition) {
  step_.spend(3);
  return changes_.try_emplace(partition, step_.state, partition, step_.index).first->second;
}

NodeId TrackedChanges::idOf(MemberId member) const {
  return member == gone_.first ? gone_.second : NodeId(step_.state.nodeIdOf(member));
}

// A failover spreads the primaries by weight, over the nodes that are likely to keep them.
MemberId TrackedChanges::choosePrimary(const Owners& candidates) {
  const ClusterState& state = step_.state;
  if (!primaries_) {
    step_.spend(state.partitions->partitionCount() / 16);
    primaries_.emplace();
    for (std::uint32_t p = 0; p < state.partitions->partitionCount(); ++p)
      ++(*primaries_)[state.partitions->primaryOf(PartitionId(p))];
  }
  const auto isWorse = [&](MemberId member, MemberId other) {
    const NodeRecord &node = *state.findNode(member), &rival = *state.findNode(other);
    const auto rank = [&](const NodeRecord& one, std::uint64_t otherWeight) {
      const bool losesThemSoon = one.drainRequested || one.heldBack || one.spec.weight == 0;
      return std::tuple(one.stopping, losesThemSoon, ((*primaries_)[one.spec.member] + 1) * otherWeight);
    };
    return rank(node, rival.spec.weight) > rank(rival, node.spec.weight);
  };
  const MemberId best = *std::ranges::max_element(candidates, isWorse);
  ++(*primaries_)[best];
  return best;
}

void TrackedChanges::commit() {
  ClusterState& state = step_.state;
  std::map<PartitionId, std::pair<Before, ChangeReason>> history;
  std::map<ChangeReason, std::vector<OwnerChange>> owners;
  for (auto& [partition, copies] : changes_) {
    const Before before{presentOwners(state, partition), state.copiesOf(partition).whole()};
    copies.advance([this](const Owners& candidates) { return choosePrimary(candidates); });
    const ChangeReason reason = reasonFor(copies, before);
    save(partition, copies);
    if (copies.listed() != before.listed) owners[reason].push_back({partition, copies.listed()});
    history.emplace(partition, std::pair(before, reason));
  }
  for (auto& [reason, changes] : owners) setOwners(step_, std::move(changes), reason);
  for (const auto& [partition, past] : history)
    emitEvents(partition, changes_.at(partition), past.first, past.second);
}

void TrackedChanges::save(PartitionId partition, const TrackedCopies& copies) {
  ClusterState& state = step_.state;
  uncountHealth(state, partition);
  if (const auto record = copies.record())
    put(state.copies, step_.seed(), *record);
  else
    state.copies.erase(BigEndianKey(partition));
  countHealth(state, partition);
  saveMove(partition, copies);
  state.topologyIndex = step_.index;
}

// A move that begins and finishes in one command never has a Handoff.
void TrackedChanges::saveMove(PartitionId partition, const TrackedCopies& copies) {
  ClusterState& state = step_.state;
  const Handoff* known = state.findHandoff(partition);
  if (copies.target().empty()) {
    if (copies.hasFinishedMove())
      ++state.rebalance->partitionsMoved;
    else if (known != nullptr)
      ++state.rebalance->partitionsDropped;
    state.handoffs.erase(BigEndianKey(partition));
    return;
  }
  Handoff move = known != nullptr ? *known : Handoff{partition, step_.index, {}, {}, step_.now};
  move.target = move.waiting = copies.target();
  std::erase_if(move.waiting, [&copies](MemberId member) { return copies.isInSync(member); });
  putHandoff(step_, move);
}

// Returns why the listed owners have changed. It must be called before save().
ChangeReason TrackedChanges::reasonFor(const TrackedCopies& copies, const Before& before) const {
  if (gone_.first) return ChangeReason::NodeRemoved;
  if (copies.hasFailedOver()) return ChangeReason::Failover;
  if (copies.hasFinishedMove() || !copies.released().empty() ||
      copies.listed().front() != before.listed.front())
    return ChangeReason::Rebalance;
  if (!difference(before.listed, copies.listed()).empty()) return ChangeReason::Failover;
  return copies.target().empty() ? ChangeReason::Rejoin : ChangeReason::Rebalance;
}

// A new primary always gets an order, because programs take that as the sign of their promotion. It is its
// own source if there is nothing to merge.
void TrackedChanges::emitEvents(PartitionId partition, const TrackedCopies& copies, const Before& before,
                                ChangeReason reason) {
  const ClusterState& state = step_.state;
  const Epoch epoch = state.partitions->epochOf(partition);
  const MemberId primary = state.partitions->primaryOf(partition);
  const NodeId oldPrimary = idOf(before.listed.front());
  for (const MemberId owner : difference(state.copiesOf(partition).whole(), before.inSync))
    if (!copies.hasFailedOver() && !gone_.first) step_.emit(PartitionReady{partition, idOf(owner), epoch});
  std::vector<TrackedCopies::Order> orders = copies.orders();
  const bool isPromoted = primary && idOf(primary) != oldPrimary;
  if (isPromoted && std::ranges::count(orders, primary, &TrackedCopies::Order::member) == 0)
    orders.insert(orders.begin(), {primary, {primary}});
  for (const TrackedCopies::Order& order : orders) {
    std::vector<NodeId> sources;
    sources.reserve(order.sources.size());
    for (const MemberId source : order.sources) sources.push_back(idOf(source));
    const ChangeReason why = isPromoted && order.member == primary ? reason
                             : order.isReturn                      ? ChangeReason::Rejoin
                                                                   : ChangeReason::Rebalance;
    step_.emit(PartitionChange{partition, std::move(sources), idOf(order.member), why, oldPrimary,
                               idOf(primary), epoch});
  }
  if (orders.empty() && copies.listed() != before.listed) emitOwners(step_, partition, oldPrimary, reason);
  for (const MemberId member : copies.released())
    step_.emit(PartitionReleased{partition, idOf(member), epoch});
}

}  // namespace clusterkit
