// Handles application stores that fail, fall behind or are given up, and the replacement and removal of their
// nodes.
#include <algorithm>

#include "cluster/apply/apply_copies.hpp"
#include "cluster/apply/apply_tracking.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {
namespace {

// From this level on, the successor of an isolated primary is replaced too if it reaches no replica. The
// reports that have promoted it may have been outdated when they arrived.
constexpr FeatureLevel kIsolatedSuccessorLevel = 8;

// Replaces the record of a store whose data is still the same.
void updateStore(ApplyStep& step, StoreRecord store) {
  if (const StoreRecord* known = step.state.stores.find(store.node)) store.lostEpochs = known->lostEpochs;
  put(step.state.stores, step.seed(), store);
}

void await(ApplyStep& step, const NodeId& node) {
  put(step.state.stores, step.seed(), StoreRecord{node, StoreState::Awaited});
  step.nodesChanged = true;
}

bool mayHaveData(const ClusterState& state, const NodeRecord& node) {
  return node.spec.weight > 0 || node.storeStart || state.partitions->ownsAny(node.spec.member);
}

// Returns whether a primary that cannot reach `owner` is itself to blame, and must give way to `owner` (rule
// IsolatedPrimaryLeaves). If it reaches none of several healthy replicas, its own link is the likely fault.
// With a single replica, nobody can tell which side is at fault.
bool isPrimaryIsolated(const ClusterState& state, PartitionId partition, MemberId owner) {
  if (state.level < kIsolatedPrimaryLevel) return false;
  const auto sendsHeartbeats = [&state](MemberId member) {
    const StoreRecord* application = state.findStore(member);
    return application != nullptr && application->run != 0 && isKnownToWork(state, member);
  };
  const PartitionCopies copies = state.copiesOf(partition);
  const bool isLastReplica = copies.whole().size() == 2 && copies.isWhole(owner);
  if (!isLastReplica || !sendsHeartbeats(owner)) return false;
  if (state.level < kIsolatedSuccessorLevel && copies.isolated() == owner) return false;
  const bool missesAnotherReplica = std::ranges::any_of(outOfSync(state, partition), sendsHeartbeats);
  return missesAnotherReplica;
}

// Hands over the primaries of a store that is being closed. Its data may be on disk, so it stays in sync
// until a primary reports that a write needs it, or its heartbeats time out. Only one store at a time may do
// so. If all stores were closed under load, the last one would otherwise accept writes alone. A store whose
// node is not live does not count, because nobody reports it as silent, so it stays Failing until it returns.
Outcome closeStore(ApplyStep& step, const ReportStoreFailure& command) {
  const StoreRecord& closing = *step.state.findStore(command.member);
  if (closing.state == StoreState::Failing) return {};
  for (const auto& entry : step.state.stores) {
    if (entry.value.state != StoreState::Failing || entry.value.byHooks) continue;
    if (const NodeRecord* node = step.state.findNode(entry.key); node != nullptr && isLive(node->status))
      return refused(OutcomeCode::IllegalTransition,
                     "the store of node " + entry.key + " is stopping or failing too");
  }
  updateStore(step, {closing.node, StoreState::Failing, command.run, command.problem});
  step.state.topologyIndex = step.index;
  step.nodesChanged = true;
  CopyChanges changes(step, ChangeReason::StoreFailure);
  changes.keepOutgoing();  // rule ClosedStoreStaysWhole
  for (const PartitionId partition : ownedBy(step.state, command.member).all())
    changes.of(partition).away(command.member);
  changes.commit();
  return {};
}

// Returns the servers with copy hooks that may become the owner of a further partition.
Owners placeableServers(const ClusterState& state) {
  Owners servers = usesHooks(state) ? readableServers(state) : Owners();
  std::erase_if(servers, [&state](MemberId server) {
    const NodeRecord& node = *state.findNode(server);
    return !storeWorks(state, server) || node.drainRequested || node.spec.weight == 0;
  });
  return servers;
}

// Lets an offline partition continue with one of its owners or, if none can take over, with one of
// `emptyServers`. Returns false if the partition is not offline, or if nobody can take over.
bool giveUpPartition(ApplyStep& step, CopyChanges& changes, PartitionId partition,
                     const Owners& emptyServers) {
  if (changes.giveUp(partition)) return true;
  if (emptyServers.empty() || changes.gatheringOf(partition).isServed()) return false;
  changes.of(partition).add({emptyServers[partition.value % emptyServers.size()]}, step.index);
  return changes.giveUp(partition);
}

// Returns the command's partitions for which giveUpPartition() would succeed. Each is tried on changes that
// are never committed, because a partition that is touched gets a new epoch.
std::vector<PartitionId> findPromotable(ApplyStep& step, const GiveUpWaiting& command,
                                        const Owners& emptyServers) {
  std::vector<PartitionId> promotable;
  if (!isSafe(step.state)) return promotable;
  const std::uint32_t first = command.all ? 0 : command.partition.value;
  const std::uint32_t end = command.all ? step.state.partitions->partitionCount() : first + 1;
  for (std::uint32_t p = first; p < end; ++p) {
    CopyChanges trial(step, ChangeReason::Failover);
    if (giveUpPartition(step, trial, PartitionId(p), emptyServers)) promotable.push_back(PartitionId(p));
  }
  return promotable;
}

}  // namespace

void beginToTrackApplications(ApplyStep& step) {
  ClusterState& state = step.state;
  for (const auto& node : state.nodes)
    if (node.value->storeStart) put(state.stores, step.seed(), StoreRecord{node.key});
  state.topologyIndex = step.index;
  if (!state.stores.empty()) return;
  step.spend(state.partitions->partitionCount());
  for (std::uint32_t p = 0; p < state.partitions->partitionCount(); ++p) {
    PartitionCopies copies = state.copiesOf(PartitionId(p));
    if (copies.whole().size() != 1 || state.unproven.find(BigEndianKey(PartitionId(p)))) continue;
    copies.setUnwritten(true);
    put(state.copies, step.seed(), *copies.record(PartitionId(p)));
  }
}

void storeChangesMember(ApplyStep& step, MemberId old, const NodeSpec& node) {
  if (step.state.stores.find(node.id) != nullptr) updateStore(step, {node.id, StoreState::Awaited});
  CopyChanges changes(step, ChangeReason::Rejoin);
  changes.name(old, node.id);
  for (const PartitionId partition : ownedBy(step.state, old).all()) {
    changes.of(partition).replace(old, node.member, step.index);
    changes.gatheringOf(partition).replace(old, node.member);
  }
  step.spend(step.state.gatherings.size() / 4);
  for (const auto& entry : step.state.gatherings)
    if (std::ranges::count(entry.value.leftBehind, old) > 0)
      changes.gatheringOf(entry.value.newest.partition).replace(old, node.member);
  changes.commit();
}

void storeIsRemoved(ApplyStep& step, const NodeRecord& node) {
  StoreRecord application{node.spec.id, StoreState::Removed};
  application.lastCopies = lastCopiesAt(step.state, node.spec.member);
  if (application.lastCopies.empty())
    step.state.stores.erase(node.spec.id);
  else
    put(step.state.stores, step.seed(), application);
}

// The node becomes an owner again, because a running store without marks drops what its node does not own.
void storeMayReturn(ApplyStep& step, const NodeSpec& node, const std::vector<PartitionId>& owned) {
  CopyChanges changes(step, ChangeReason::Gathering);
  for (const PartitionId partition : owned) {
    const GatheringRecord* gathering = step.state.gatherings.find(BigEndianKey(partition));
    if (gathering != nullptr && gathering->phase == GatheringRecord::Phase::Open)
      changes.of(partition).add({node.member}, step.index);
  }
  changes.commit();
}

// A sole survivor owns every partition, so that each has a node to name.
void doubtAllStores(ApplyStep& step, ClusterId before, MemberId survivor) {
  ClusterState& state = step.state;
  for (const auto& entry : state.nodes)
    if (mayHaveData(state, *entry.value)) await(step, entry.key);
  const auto nodes = state.nodes;
  for (const auto& entry : nodes) {
    if (survivor && entry.value->spec.member != survivor) continue;
    NodeRecord node = *entry.value;
    node.storeStart = {};
    node.serverData = ServerData::Unset;
    putNode(step, std::make_shared<const NodeRecord>(std::move(node)));
  }
  CopyChanges changes(step, ChangeReason::Gathering);
  for (std::uint32_t p = 0; p < state.partitions->partitionCount(); ++p) {
    changes.gatheringOf(PartitionId(p)).reopen(before, state.partitions->epochOf(PartitionId(p)));
    if (survivor) changes.of(PartitionId(p)).add({survivor}, step.index);
  }
  changes.commit();
}

void awaitAdoptedApplications(ApplyStep& step) {
  for (const auto& entry : step.state.nodes) {
    const bool isKnown = step.state.stores.find(entry.key) != nullptr;
    if (!hasReported(step.state, entry.key) && (isKnown || mayHaveData(step.state, *entry.value)))
      await(step, entry.key);
  }
}

void storeFailed(ApplyStep& step, MemberId member, const StoreRecord& application) {
  updateStore(step, application);
  step.state.topologyIndex = step.index;
  step.nodesChanged = true;
  trackedApplicationWentAway(step, member);
}

void trackedApplicationWentAway(ApplyStep& step, MemberId member) {
  CopyChanges changes(step, ChangeReason::StoreFailure);
  for (const PartitionId partition : ownedBy(step.state, member).all()) changes.of(partition).away(member);
  changes.commit();
}

void promoteWhatWaits(ApplyStep& step) {
  step.spend(step.state.copies.size() / 4);
  CopyChanges changes(step, ChangeReason::Failover);
  for (const auto& entry : step.state.copies) {
    const Owners& whole = entry.value.whole;
    const bool waits =
        std::none_of(whole.begin(), whole.end(), [&](MemberId m) { return step.state.isLiveMember(m); });
    if (waits) changes.of(entry.value.partition);  // commit() does the rest.
  }
  changes.commit();
}

// Carries out `clusterkit promote`, which gives up the writes that only missing owners have
// (docs/reference/failover.md, "Promotion").
Outcome applyBody(ApplyStep& step, const GiveUpWaiting& command) {
  const ClusterState& state = step.state;
  if (!state.partitions->contains(command.partition))
    return refused(OutcomeCode::NotFound, toString(command.partition) + " does not exist");
  if (state.tracksCopies && giveUpTrackedWait(step, command)) return {};
  Owners emptyServers;
  std::vector<PartitionId> waiting = findPromotable(step, command, emptyServers);
  // With copy hooks, no plan gives an offline partition a further owner that could take over. An empty server
  // does, but only if no other partition can be meant, because the missing owner may just be rebooting.
  if (waiting.empty()) emptyServers = placeableServers(state);
  if (!emptyServers.empty()) waiting = findPromotable(step, command, emptyServers);
  if (waiting.empty()) {
    return refused(OutcomeCode::NotWaiting, (command.all ? "each partition" : toString(command.partition)) +
                                                " has a primary, or no live owner that could become it");
  }
  CopyChanges changes(step, ChangeReason::Failover);
  for (const PartitionId partition : waiting) giveUpPartition(step, changes, partition, emptyServers);
  // If a server takes part in the merge of every partition, none of its data remains unknown, and it may drop
  // what it is released from later (rule DropOnlyWhatWasCopied).
  const bool mergesAll = waiting.size() == state.partitions->partitionCount();
  for (const MemberId server : readableServers(state))
    if (mergesAll && state.partitions->countOwnedBy(server) == waiting.size())
      setServerData(step, server, ServerData::Known);
  changes.commit();
  return {};
}

Outcome applyBody(ApplyStep& step, const ReportStoreFailure& command) {
  const bool isClosing = command.state == StoreState::Running && step.state.level >= kClosingStoreLevel;
  const bool isFailure =
      isClosing || command.state == StoreState::Silent || command.state == StoreState::Failing;
  if (!isFailure || command.problem.size() > kMaxApplicationProblemBytes || !isUtf8(command.problem))
    return refused(OutcomeCode::InvalidArgument, "the problem of a store may have 512 bytes of UTF-8");
  const StoreRecord* application = step.state.findStore(command.member);
  if (application == nullptr || application->byHooks || application->run != command.run ||
      !applicationResponds(step.state, command.member))
    return refused(OutcomeCode::StaleNode, "no store runs at this node under this run");
  if (isClosing) return closeStore(step, command);
  if (application->state != command.state)
    storeFailed(step, command.member, {application->node, command.state, command.run, command.problem});
  return {};
}

Outcome applyBody(ApplyStep& step, const ReportOwnerSync& command) {
  const ClusterState& state = step.state;
  if (!tracksStores(state) || command.primary == command.owner)
    return refused(OutcomeCode::InvalidArgument, "with handoff = safe, a primary reports another owner");
  step.spendOnPartitionsOf(command.primary);
  CopyChanges changes(step, command.inSync ? ChangeReason::StoreReturn : ChangeReason::StoreFailure);
  for (const PartitionId partition : ownedBy(state, command.primary).asPrimary) {
    if (!state.holdsLiveCopy(command.primary, partition)) continue;
    if (!command.inSync && isPrimaryIsolated(state, partition, command.owner))
      changes.of(partition).replaceIsolatedPrimary(command.owner);  // rule IsolatedPrimaryLeaves
    else if (!command.inSync && state.copiesOf(partition).takesWrites(command.owner))
      changes.of(partition).fallBehind(command.owner);  // rule OutOfSyncOwnerDoesNotCount
    if (command.inSync && std::ranges::count(outOfSync(state, partition), command.owner) > 0)
      changes.of(partition).returned(command.owner, StoredData::Complete, step.index);
  }
  changes.commit();
  return {};
}

}  // namespace clusterkit
