#include "controller/probes/copy_orders.hpp"

#include <algorithm>
#include <utility>

#include "cluster/codec/event_codec.hpp"

namespace clusterkit {
namespace {

// A new leader may find far more events than it can decode in one turn of the loop.
constexpr std::size_t kMaxEventsDecoded = 2048;

// New owners and a new primary are told to copy.
bool ordersCopy(const PartitionMap& map, const OwnerChange& move) {
  return move.owners.front() != map.primaryOf(move.partition) ||
         !std::ranges::all_of(move.owners, [&](MemberId owner) { return map.owns(owner, move.partition); });
}

// A move from an earlier plan may keep the owner that has failed, and only exchange a live one.
bool restoresCopy(const ClusterState& state, const OwnerChange& move) {
  const auto serves = [&state](MemberId owner) { return state.canServe(owner); };
  const auto before = std::ranges::count_if(state.partitions->ownersOf(move.partition), serves);
  return std::cmp_less(before, state.facts->replicationFactor) &&
         std::ranges::count_if(move.owners, serves) > before;
}

// Returns true if the order in log entry `index` goes to an owner that has only become the primary.
bool isPromotion(const ClusterState& state, const PartitionChange& order, LogIndex index) {
  if (order.reason == ChangeReason::Failover || order.reason == ChangeReason::NodeRemoved) return true;
  if (order.reason != ChangeReason::Rebalance || order.copyToNode != order.newPrimary) return false;
  // The event does not tell whether the new primary is also a new owner.
  const OwnerHistory* history = state.ownerHistory.find(BigEndianKey(order.partition));
  if (history == nullptr) return false;
  for (const PastOwners& past : changesIn(*history))
    if (past.index < index) return std::ranges::count(past.owners, order.copyToNode) > 0;
  return false;
}

void eraseIfNewest(std::map<PartitionId, EventSeq>& newest, PartitionId partition, EventSeq order) {
  if (const auto found = newest.find(partition); found != newest.end() && found->second == order)
    newest.erase(found);
}

}  // namespace

bool CopyOrders::follow(const ClusterState& state) {
  forgetOld(state);
  std::size_t decoded = 0;
  for (next_ = std::max(next_, state.oldestEvent()); next_ < state.nextEvent; ++next_.value) {
    if (eventTypes()[state.events.typeOf(next_)] != "partition_change") continue;
    if (++decoded > kMaxEventsDecoded) break;
    read(state, next_);
  }
  knowsAll_ = next_ >= state.nextEvent;
  return knowsAll_;
}

void CopyOrders::read(const ClusterState& state, EventSeq seq) {
  const ClusterEvent event = decodeEvent(state.events.recordOf(seq));
  const auto& change = std::get<PartitionChange>(event.body);
  const NodeRecord* target = state.findNode(change.copyToNode);
  if (target == nullptr || change.copyFromNodes.empty() || change.copyFromNodes.front() == change.copyToNode)
    return;
  Node& node = nodes_[target->spec.member];
  node.orders.push_back({seq, change.partition});
  node.newest[change.partition] = seq;
  if (!isPromotion(state, change, event.index)) node.newestFill[change.partition] = seq;
}

void CopyOrders::forgetOld(const ClusterState& state) {
  std::erase_if(nodes_, [&state](const auto& item) { return state.findNode(item.first) == nullptr; });
  for (auto& [member, node] : nodes_) {
    for (; !node.orders.empty(); node.orders.pop_front()) {
      const Order& order = node.orders.front();
      if (order.seq >= state.oldestEvent() || node.isOpen(order.seq)) break;
      eraseIfNewest(node.newest, order.partition, order.seq);
      eraseIfNewest(node.newestFill, order.partition, order.seq);
    }
  }
}

EventSeq CopyOrders::firstAfter(MemberId node, EventSeq seq) const {
  const auto found = nodes_.find(node);
  if (found == nodes_.end()) return {};
  const auto& orders = found->second.orders;
  const auto first = std::partition_point(orders.begin(), orders.end(),
                                          [seq](const Order& order) { return order.seq <= seq; });
  return first != orders.end() ? first->seq : EventSeq();
}

bool CopyOrders::setStatus(MemberId node, const HookStatus& status) {
  return std::exchange(nodes_[node].status, status) != status;
}

bool CopyOrders::isCopying(MemberId node, PartitionId partition) const {
  const auto found = nodes_.find(node);
  if (found == nodes_.end()) return false;
  if (found->second.status.copiesAll) return true;
  const auto order = found->second.newest.find(partition);
  return order != found->second.newest.end() && found->second.isOpen(order->second);
}

bool CopyOrders::isCopyingAny(const ClusterState& state, std::span<const PartitionId> partitions) const {
  return !knowsAll_ || std::ranges::any_of(partitions, [&](PartitionId partition) {
    return std::ranges::any_of(state.partitions->ownersOf(partition),
                               [&](MemberId owner) { return isCopying(owner, partition); });
  });
}

bool CopyOrders::hasData(const ClusterState& state, MemberId owner, PartitionId partition) const {
  const auto found = nodes_.find(owner);
  if (found == nodes_.end() || !state.canServe(owner)) return false;
  // A stopping node is no source, and one that is held back has not been told to copy after its return.
  const NodeRecord& record = *state.findNode(owner);
  const Node& node = found->second;
  if (record.stopping || record.heldBack || node.status.mayLackData) return false;
  const auto fill = node.newestFill.find(partition);
  return fill == node.newestFill.end() || !node.status.firstUnhandled ||
         fill->second < node.status.firstUnhandled;
}

MemberId CopyOrders::knownSource(const ClusterState& state, PartitionId partition) const {
  MemberId leaving;
  for (const MemberId owner : state.partitions->ownersOf(partition)) {
    if (!hasData(state, owner, partition)) continue;
    if (!state.findNode(owner)->leaving) return owner;
    if (!leaving) leaving = owner;
  }
  return leaving;
}

// A hook may read only one of the sources, and any of them.
bool CopyOrders::allSourcesHaveData(const ClusterState& state, PartitionId partition) const {
  const auto lacksData = [&](MemberId owner) {
    return state.canServe(owner) && !hasData(state, owner, partition);
  };
  return knownSource(state, partition) &&
         std::ranges::none_of(state.partitions->ownersOf(partition), lacksData);
}

MemberId CopyOrders::copyingSource(const ClusterState& state, const OwnerChange& move) const {
  const auto owners = state.partitions->ownersOf(move.partition);
  const auto source =
      std::ranges::find_if(owners, [&](MemberId owner) { return isCopying(owner, move.partition); });
  if (source == owners.end() || !ordersCopy(*state.partitions, move)) return {};
  if (restoresCopy(state, move) && allSourcesHaveData(state, move.partition)) return {};
  // With leave_on_stop, an owner exits within seconds whether or not its partitions have moved.
  const bool ownerExits = std::ranges::any_of(owners, [&state](MemberId owner) {
    return state.isLiveMember(owner) && state.findNode(owner)->leaving;
  });
  return ownerExits ? MemberId() : *source;
}

}  // namespace clusterkit
