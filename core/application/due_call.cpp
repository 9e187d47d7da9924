#include "application/due_call.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

std::optional<DueCall> dueAtOwner(const ClusterState& state, MemberId self, PartitionId partition) {
  const PartitionCopies copies = state.copiesOf(partition);
  if (copies.owners().size() == 1 && state.holdsLiveCopy(self, partition))
    return DueCall{CallAction::Open, {}, {}, false, state.partitions->epochOf(partition)};
  const auto own = std::ranges::find(copies.filling(), self, &FillingOwner::member);
  if (own == copies.filling().end()) return std::nullopt;
  Owners sources = hookSources(state, partition, copies);
  std::erase(sources, self);
  return DueCall{CallAction::Copy, own->order, std::move(sources), !copies.source()};
}

// Returns 0 if the partition's history does not show the node as an owner.
LogIndex lastRelease(const ClusterState& state, const NodeId& node, PartitionId partition) {
  const OwnerHistory* history = state.ownerHistory.find(BigEndianKey(partition));
  if (history == nullptr) return {};
  LogIndex later;
  for (const PastOwners& change : changesIn(*history)) {
    if (std::ranges::count(change.owners, node) > 0) return later;
    later = change.index;
  }
  return {};
}

}  // namespace

std::string whyNoCalls(const ClusterState& state, const NodeRecord& self) {
  if (state.level < kApplicationLevel) return "copy hooks need a finished upgrade: clusterkit upgrade finish";
  if (!isSafe(state) || followed(state).empty())
    return std::string("copy hooks need these settings: clusterkit rebalance settings handoff=safe") +
           (followed(state).empty() ? " follow=SERVICE" : "") +
           (!isSafe(state) && state.nodes.size() > 1
                ? "; partitions have moved without their data so far, so if the servers have data, run "
                  "clusterkit adopt afterward"
                : "");
  if (self.application == ApplicationStatus::None)
    return "this node does not have the followed service " + std::string(followed(state));
  const StoreRecord* store = state.stores.find(self.spec.id);
  if (store != nullptr && store->run != 0 && store->state != StoreState::Silent)
    return "an application store on this node reports for itself: stop it, or remove this sink";
  return {};
}

std::optional<DueCall> dueCall(const ClusterState& state, const NodeRecord& self, PartitionId partition,
                               LogIndex droppedUpTo) {
  if (state.partitions->owns(self.spec.member, partition))
    return dueAtOwner(state, self.spec.member, partition);
  const LogIndex released = lastRelease(state, self.spec.id, partition);
  if (released <= std::max(droppedUpTo, self.storeStart)) return std::nullopt;  // rule DropOnlyWhatWasKnown
  return DueCall{CallAction::Drop, released};
}

bool mayCall(const ClusterState& state, PartitionId partition, const DueCall& call) {
  if (call.action == CallAction::Drop)
    return state.holdsLiveCopy(state.partitions->primaryOf(partition),
                               partition);  // rule DropOnlyWhenOthersServe
  return std::ranges::all_of(call.sources, [&state](MemberId source) { return storeAnswers(state, source); });
}

}  // namespace clusterkit
