#include "application/due_call.hpp"

#include <algorithm>

#include "cluster/codec/upgrade.hpp"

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

// Only an adoption raises the epochs to the Unix time in milliseconds.
bool wasAdopted(const ClusterState& state) { return state.mapEpoch().value >= 1'000'000'000'000; }

// Returns whether the history proves that the node, which owns the partition, has never released it.
bool isFirstOwnership(const ClusterState& state, std::string_view node, PartitionId partition) {
  const OwnerHistory* history = state.ownerHistory.find(BigEndianKey(partition));
  const std::vector<PastOwners> changes =
      history != nullptr ? changesIn(*history) : std::vector<PastOwners>();
  const auto owns = [node](const PastOwners& change) { return std::ranges::count(change.owners, node) > 0; };
  const auto hasGap = [](const PastOwners& change) { return change.mark != HistoryMark::None; };
  const auto wasPrimary = [node](const PastOwners& change) {
    return !change.owners.empty() && change.owners.front() == node;
  };
  return changes.size() < kKeptOwnerChanges && std::ranges::none_of(changes, hasGap) &&
         std::ranges::none_of(changes, wasPrimary) && std::ranges::is_partitioned(changes, owns);
}

}  // namespace

std::string whyNoCalls(const ClusterState& state, const NodeRecord& self) {
  if (isMigrating(state)) return migrationText(state);
  if (!isSafe(state) || followed(state).empty())
    return std::string("copy hooks need these settings: clusterkit rebalance settings handoff=safe") +
           (followed(state).empty() ? " follow=SERVICE" : "") +
           (!isSafe(state) && state.nodes.size() > 1
                ? "; partitions have moved without their data so far, so if the servers have data, run "
                  "clusterkit adopt afterward"
                : "");
  if (self.application == ApplicationStatus::None)
    return "this node does not have the followed service " + std::string(followed(state));
  const StoreRecord* application = state.stores.find(self.spec.id);
  if (application != nullptr && application->run != 0 && application->state != StoreState::Silent)
    return "an application store on this node reports for itself: stop it, or remove this sink";
  return {};
}

// A node that does not own a partition drops it only on record of a release, never because the map lacks it:
// after a restore, the map is older than the data. `storeStart` is when the cluster began to track this
// server's data, which a restore resets. The data of a release from before then stays on the server.
std::optional<DueCall> dueCall(const ClusterState& state, const NodeRecord& self, PartitionId partition,
                               LogIndex droppedUpTo) {
  if (state.partitions->owns(self.spec.member, partition))
    return dueAtOwner(state, self.spec.member, partition);
  const LogIndex released = lastRelease(state, self.spec.id, partition);
  if (released <= std::max(droppedUpTo, self.storeStart)) return std::nullopt;  // rule DropOnlyWhatWasKnown
  return DueCall{CallAction::Drop, released};
}

// A copy hook for a single copy replaces what its target has of the partition. If that may be the only copy
// of some data, the call must merge instead (README.md, "Decisions").
bool mayHaveUnmergedData(const ClusterState& state, MemberId self, PartitionId partition) {
  if (hasLeftBehind(state, self, partition)) return true;  // rule LeftBehindDataStays
  // Hooks for several copies never replace their target, because clients write to it.
  const bool hookReplacesTarget = state.facts->replicationFactor == 1;
  if (!hookReplacesTarget) return false;
  // Partitions move while a cluster is being set up, before an adoption has merged what its servers started
  // with.
  const bool mayHaveOwnData = hasUnknownData(state, self) && !wasAdopted(state);
  // If the server has owned the partition before, it has an outdated copy, which must be replaced.
  return mayHaveOwnData && isFirstOwnership(state, state.nodeIdOf(self), partition);
}

bool mayCall(const ClusterState& state, PartitionId partition, const DueCall& call) {
  if (call.action == CallAction::Drop)
    return state.holdsLiveCopy(state.partitions->primaryOf(partition),
                               partition);  // rule DropOnlyWhenOthersServe
  return std::ranges::all_of(call.sources,
                             [&state](MemberId source) { return applicationResponds(state, source); });
}

}  // namespace clusterkit
