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

}  // namespace

bool CopyOrders::follow(const ClusterState& state) {
  forgetOld(state);
  std::size_t decoded = 0;
  for (next_ = std::max(next_, state.oldestEvent()); next_ < state.nextEvent; ++next_.value) {
    if (eventTypes()[state.events.typeOf(next_)] != "partition_change") continue;
    if (++decoded > kMaxEventsDecoded) return false;
    read(state, next_);
  }
  return true;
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
}

void CopyOrders::forgetOld(const ClusterState& state) {
  std::erase_if(nodes_, [&state](const auto& item) { return state.findNode(item.first) == nullptr; });
  for (auto& [member, node] : nodes_) {
    for (; !node.orders.empty(); node.orders.pop_front()) {
      const Order& order = node.orders.front();
      if (order.seq >= state.oldestEvent() || node.isOpen(order.seq)) break;
      if (node.newest.at(order.partition) == order.seq) node.newest.erase(order.partition);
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

bool CopyOrders::setFirstOpen(MemberId node, EventSeq first) {
  const auto found = nodes_.find(node);
  return found != nodes_.end() && std::exchange(found->second.firstOpen, first) != first;
}

bool CopyOrders::isCopying(MemberId node, PartitionId partition) const {
  const auto found = nodes_.find(node);
  if (found == nodes_.end()) return false;
  const auto order = found->second.newest.find(partition);
  return order != found->second.newest.end() && found->second.isOpen(order->second);
}

MemberId CopyOrders::copyingSource(const ClusterState& state, const OwnerChange& move) const {
  const auto owners = state.partitions->ownersOf(move.partition);
  const auto source =
      std::ranges::find_if(owners, [&](MemberId owner) { return isCopying(owner, move.partition); });
  if (source == owners.end() || !ordersCopy(*state.partitions, move)) return {};
  // With leave_on_stop, an owner exits within seconds whether or not its partitions have moved.
  const bool ownerExits = std::ranges::any_of(owners, [&state](MemberId owner) {
    return state.isLiveMember(owner) && state.findNode(owner)->leaving;
  });
  return ownerExits ? MemberId() : *source;
}

}  // namespace clusterkit
