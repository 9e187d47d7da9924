#include "cluster/model/gathering.hpp"

#include <algorithm>

#include "cluster/model/state.hpp"

namespace clusterkit {
namespace {

std::vector<NodeId> idsOf(const ClusterState& state, const Owners& members) {
  std::vector<NodeId> ids;
  for (const MemberId member : members) ids.emplace_back(state.nodeIdOf(member));
  return ids;
}

// Returns the owners in the newest mark that have not reported. If all have, and that was not enough, returns
// all other awaited stores.
std::vector<NodeId> stillToReport(const ClusterState& state, const GatheringRecord& gathering) {
  std::vector<NodeId> nodes = gathering.newest.witnesses();
  std::erase_if(nodes, [&state](const NodeId& node) { return hasReported(state, node); });
  return nodes.empty() ? awaitedApplications(state) : nodes;
}

}  // namespace

std::string_view toString(Offer::MergeRole role) {
  switch (role) {
    case Offer::MergeRole::Unjudged: return "unjudged";
    case Offer::MergeRole::Base: return "base";
    case Offer::MergeRole::Extra: return "extra";
    case Offer::MergeRole::Spare: return "spare";
  }
  return {};
}

std::string_view toString(GatheringRecord::Phase phase) {
  switch (phase) {
    case GatheringRecord::Phase::Settled: return "settled";
    case GatheringRecord::Phase::Open: return "open";
    case GatheringRecord::Phase::Merging: return "merging";
  }
  return {};
}

Owners mergeSources(const GatheringRecord& gathering) {
  Owners sources;
  if (gathering.phase != GatheringRecord::Phase::Merging) return sources;
  for (const Offer& offer : gathering.offers)
    if (offer.role != Offer::MergeRole::Spare) sources.push_back(offer.member);
  return sources;
}

Owners mergeSources(const ClusterState& state, PartitionId partition) {
  const GatheringRecord* gathering = state.gatherings.find(BigEndianKey(partition));
  return gathering != nullptr ? mergeSources(*gathering) : Owners();
}

Owners hookSources(const ClusterState& state, PartitionId partition, const PartitionCopies& copies) {
  if (!copies.source()) return mergeSources(state, partition);
  const Handoff* handoff = state.findHandoff(partition);
  Owners sources = copies.whole();
  std::erase_if(sources, [&](MemberId owner) {
    const bool departs = handoff != nullptr && std::ranges::count(handoff->target, owner) == 0;
    return owner != copies.source() &&
           !(departs && hasUnknownData(state, owner) && applicationResponds(state, owner));
  });
  return sources;
}

Owners leftBehindOn(const ClusterState& state, PartitionId partition) {
  const GatheringRecord* gathering = state.gatherings.find(BigEndianKey(partition));
  Owners servers = gathering != nullptr ? gathering->leftBehind : Owners();
  std::erase_if(servers, [&state](MemberId server) {
    const StoreRecord* application = state.findStore(server);
    return application == nullptr || !application->byHooks;
  });
  return servers;
}

bool hasLeftBehind(const ClusterState& state, MemberId member, PartitionId partition) {
  const GatheringRecord* gathering = state.gatherings.find(BigEndianKey(partition));
  return gathering != nullptr && std::ranges::count(gathering->leftBehind, member) > 0;
}

bool keepsData(const ClusterState& state, MemberId member, PartitionId partition) {
  const GatheringRecord* gathering = state.gatherings.find(BigEndianKey(partition));
  return gathering != nullptr && (std::ranges::count(gathering->kept, member) > 0 ||
                                  std::ranges::count(leftBehindOn(state, partition), member) > 0);
}

std::vector<NodeId> waitsFor(const ClusterState& state, PartitionId partition) {
  const PartitionCopies copies = state.copiesOf(partition);
  if (!copies.whole().empty()) return idsOf(state, copies.whole());
  const GatheringRecord* gathering = state.gatherings.find(BigEndianKey(partition));
  if (gathering != nullptr && gathering->phase == GatheringRecord::Phase::Open)
    return stillToReport(state, *gathering);
  if (copies.emptied()) return idsOf(state, {copies.emptied()});
  Owners awaited = mergeSources(state, partition);
  if (awaited.empty() && copies.awaitedSuccessor()) awaited = {copies.awaitedSuccessor()};
  std::erase_if(awaited, [&state](MemberId member) { return applicationResponds(state, member); });
  return idsOf(state, awaited);
}

Owners writeOrder(const ClusterState& state, PartitionId partition) {
  const PartitionCopies copies = state.copiesOf(partition);
  Owners owners = copies.owners();
  if (owners.empty() || !state.holdsLiveCopy(owners.front(), partition) || copies.isUnwritten()) return {};
  const auto serves = [&state](MemberId owner) { return state.canServe(owner); };
  if (copies.hasOutgoing() && !std::ranges::all_of(copies.whole(), serves)) return {};
  std::erase_if(owners, [&](MemberId owner) {
    return isSafe(state) ? !copies.isWhole(owner) : !state.canServe(owner);
  });
  // A node whose hooks have not started may have no server. Their start renews its order and the epoch.
  const StoreRecord* primary = state.findStore(copies.owners().front());
  for (const FillingOwner& copier : copies.filling())
    if (primary == nullptr || !primary->byHooks || state.findStore(copier.member) != nullptr)
      owners.push_back(copier.member);
  return owners;
}

Owners outOfSync(const ClusterState& state, PartitionId partition) {
  if (!tracksStores(state) || state.copies.find(BigEndianKey(partition)) == nullptr) return {};
  if (!state.holdsLiveCopy(state.partitions->primaryOf(partition), partition)) return {};
  const PartitionCopies copies = state.copiesOf(partition);
  Owners owners = copies.owners();
  std::erase_if(owners, [&](MemberId owner) {
    return copies.takesWrites(owner) || !storeWorks(state, owner) || state.findNode(owner)->heldBack;
  });
  return owners;
}

}  // namespace clusterkit
