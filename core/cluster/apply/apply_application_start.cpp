// Handles the start of an application store, which reports the data that it has.
#include <algorithm>
#include <map>

#include "cluster/apply/apply_copies.hpp"
#include "cluster/apply/store_volumes.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {
namespace {

// Epochs rise by this margin, because data that a store has copied may be from a later epoch than its own
// mark.
constexpr std::uint64_t kEpochMargin = 1'000'000;

std::string faultOfMarks(const ClusterState& state, const MarkList& marks) {
  const auto isNoId = [](const NodeId& id) { return id.size() > kMaxNodeIdBytes || !isUtf8(id); };
  if (marks.nodes.size() > kMaxNodes || std::ranges::any_of(marks.nodes, isNoId))
    return "marks may name 10000 nodes, with ids of up to 128 bytes of UTF-8";
  const MarkList::Entry* before = nullptr;
  for (const MarkList::Entry& mark : marks.entries) {
    const std::string name = "the mark of " + toString(mark.partition);
    if (!state.partitions->contains(mark.partition)) return name + ": there is no such partition";
    if (before != nullptr && before->partition >= mark.partition)
      return name + " is out of order, or there twice";
    if (!mark.cluster || mark.epoch.value > kMaxStoredEpoch)
      return name + " needs a cluster, and an epoch up to " + std::to_string(kMaxStoredEpoch);
    const auto isNoPlace = [&marks](std::uint32_t place) { return place >= marks.nodes.size(); };
    if (mark.whole.size() + mark.filling.size() > marks.nodes.size() ||
        std::ranges::any_of(mark.whole, isNoPlace) || std::ranges::any_of(mark.filling, isNoPlace))
      return name + " names each owner once, by its place in the list of nodes";
    before = &mark;
  }
  return {};
}

std::vector<PartitionMark> marksOf(const StartStore& start) {
  std::vector<PartitionMark> marks;
  if (!start.marks) return marks;
  for (const MarkList::Entry& entry : start.marks->entries) marks.push_back(start.marks->markOf(entry));
  return marks;
}

std::optional<Outcome> whyNotStart(const ClusterState& state, const StartStore& start) {
  const NodeRecord* node = state.findNode(start.member);
  if (!node) return refused(OutcomeCode::NotFound, "no such member in the cluster");
  if (!isLive(node->status)) {
    return refused(OutcomeCode::IllegalTransition, "node " + node->spec.id + " is " +
                                                       std::string(toString(node->status)) +
                                                       "; its store can start when it is back");
  }
  if (!isSafe(state)) {
    return refused(OutcomeCode::IllegalTransition,
                   "stores start only with handoff = safe: clusterkit rebalance settings handoff=safe");
  }
  if (start.byHooks && node->application != ApplicationStatus::Passing)
    return refused(OutcomeCode::IllegalTransition,
                   "the followed service is not passing on node " + node->spec.id);
  const bool isStale =
      (start.cluster && start.cluster != state.facts->id) ||
      (start.after && *start.after != node->storeStart.value);  // rule RefuseStaleStartReport
  if (isStale)
    return refused(OutcomeCode::StaleNode,
                   "the cluster or the store has had another start than the request names");
  if (std::string fault = start.marks ? faultOfMarks(state, *start.marks) : ""; !fault.empty())
    return refused(OutcomeCode::InvalidArgument, std::move(fault));
  return std::nullopt;
}

void noteStart(ApplyStep& step, MemberId member) {
  NodeRecord node = *step.state.findNode(member);
  node.storeStart = step.index;
  node.unverified = false;
  putNode(step, std::make_shared<const NodeRecord>(std::move(node)));
}

// Handles a store's start below feature level 2.
void startUntracked(ApplyStep& step, const StartStore& start) {
  const bool first = !step.state.findNode(start.member)->storeStart;
  noteStart(step, start.member);
  CopyChanges changes(step, ChangeReason::StoreStart);
  for (const PartitionId partition : ownedBy(step.state, start.member).all()) {
    PartitionCopies& copies = changes.of(partition);
    const bool nothingYet = first && copies.whole() == Owners{start.member};
    copies.returned(start.member, nothingYet ? StoredData::Complete : start.data, step.index);
  }
  changes.commit();
}

std::optional<ForeignData> foreignDataOf(const ClusterState& state, const StartStore& start) {
  std::optional<ForeignData> foreign;
  for (const PartitionMark& mark : marksOf(start)) {
    if (!mark.hasData() || isOwnData(state, mark.cluster)) continue;
    if (!foreign || mark.epoch > foreign->epoch)
      foreign = {mark.cluster, mark.epoch, start.marks->partitionCount};
  }
  return foreign;
}

// An empty store must not serve yet: it would report keys as missing that a store with foreign data has.
std::optional<Outcome> whyNotServeYet(const ClusterState& state, MemberId member) {
  const auto isUnwritten = [&](PartitionId partition) {
    const PartitionCopies copies = state.copiesOf(partition);
    return copies.isUnwritten() && copies.isWhole(member);
  };
  for (const auto& entry : state.stores) {
    if (entry.value.state != StoreState::Foreign || entry.key == state.nodeIdOf(member)) continue;
    if (std::ranges::none_of(ownedBy(state, member).all(), isUnwritten)) break;
    return refused(OutcomeCode::IllegalTransition, problemOf(state, entry.value));
  }
  return std::nullopt;
}

// An outcome is part of the replicated state, so its text must match that of older nodes.
Outcome refusalWithoutSafeHandoff(const ClusterState& state) {
  std::string message = "the cluster has no handoff = safe";
  if (state.level >= kHookRulesLevel)
    message += ": once every node has its copy hook or store, run clusterkit rebalance settings handoff=safe";
  return refused(OutcomeCode::IllegalTransition, std::move(message));
}

// Returns by how much all epochs must rise to be well above `stored`.
std::uint64_t riseAbove(const PartitionMap& map, Epoch stored) {
  Epoch lowest = stored;
  for (std::uint32_t p = 0; p < map.partitionCount(); ++p)
    lowest = std::min(lowest, map.epochOf(PartitionId(p)));
  return stored.value - lowest.value + kEpochMargin;
}

// The data of a program with a data hook may have the epochs of an earlier cluster, which only the operator
// can name.
Outcome adoptWithoutStores(ApplyStep& step, Epoch above) {
  ClusterState& state = step.state;
  if (!above || above.value > kMaxStoredEpoch || !recordsHooks(state))
    return refusalWithoutSafeHandoff(state);
  state.partitions = std::make_shared<const PartitionMap>(
      state.partitions->withEpochsRaised(riseAbove(*state.partitions, above)));
  state.topologyIndex = step.index;
  return {};
}

// StartStoreApplier applies one start of a store whose data belongs to this cluster.
class StartStoreApplier {
 public:
  StartStoreApplier(ApplyStep& step, const StartStore& start)
      : step_(step),
        state_(step.state),
        start_(start),
        marks_(marksOf(start)),
        node_(state_.nodeIdOf(start.member)),
        isFirst_(!state_.findNode(start.member)->storeStart),
        volumes_(state_, start),
        changes_(step, ChangeReason::StoreStart) {}

  void carryOut() {
    if (const StoreRecord* before = state_.stores.find(node_)) givenUp_ = before->lastCopies;
    StoreRecord store{.node = node_, .run = start_.run, .byHooks = start_.byHooks};
    put(step_.state.stores, step_.seed(), store);
    isLastAwaited_ = awaitedApplications(state_).empty();
    Marks marks;
    std::uint64_t ahead = 0;
    for (const PartitionMark& mark : marks_) {
      if (!isOwnData(state_, mark.cluster)) continue;  // This mark is for data that the store has dropped.
      marks[mark.partition] = &mark;
      const std::uint64_t epoch = state_.partitions->epochOf(mark.partition).value;
      const bool mayCollide =
          mark.cluster != state_.facts->id ? mark.epoch.value >= epoch : mark.epoch.value > epoch;
      if (mayCollide) ahead = std::max(ahead, mark.epoch.value - epoch + kEpochMargin);
    }
    std::vector<PartitionId> concerned;
    for (const auto& [partition, mark] : candidates(std::move(marks), ahead > 0)) {
      if (ahead == 0 && !concerns(partition, mark)) continue;
      applyToPartition(partition, mark);
      concerned.push_back(partition);
    }
    step_.spend(volumes_.dropsAllBut(concerned) / 4);
    if (ahead > 0)  // rule EpochsRiseAboveMarks
      step_.state.partitions =
          std::make_shared<const PartitionMap>(state_.partitions->withEpochsRaised(ahead));
    store.lostEpochs = volumes_.lostEpochs();
    put(step_.state.stores, step_.seed(), store);
    noteStart(step_, start_.member);
    if (start_.byHooks && state_.findNode(start_.member)->serverData == ServerData::Unset)
      setServerData(step_, start_.member, ServerData::Unknown);
    changes_.commit();
  }

 private:
  using Marks = std::map<PartitionId, const PartitionMark*>;

  // Returns whether the partition waits for this store's data instead of continuing with an older copy. Copy
  // hooks merge what the server still has instead (rule MergeBeforeTakeover).
  bool awaitsData(const PartitionCopies& copies) const {
    return state_.level >= kAwaitedDataLevel && state_.rebalancePolicy->noWholeOwner == NoWholeOwner::Wait &&
           !start_.byHooks && copies.hasLastCopy(start_.member) && !copies.isUnwritten();
  }

  // Adds null for each unmarked partition that the start may affect.
  Marks candidates(Marks marks, bool all) const {
    const std::uint32_t count = all ? state_.partitions->partitionCount() : 0;
    step_.spend((count + state_.gatherings.size()) / 2);
    for (std::uint32_t p = 0; p < count; ++p) marks.try_emplace(PartitionId(p));
    for (const PartitionId partition : state_.partitions->ownedBy(start_.member))
      marks.try_emplace(partition);
    for (const auto& entry : state_.gatherings)
      if (entry.value.phase == GatheringRecord::Phase::Open) marks.try_emplace(entry.value.newest.partition);
    return marks;
  }

  // A store that keeps no marks and has lost nothing may have data of any partition.
  bool mayHaveAnything() const { return marks_.empty() && start_.data == StoredData::Complete; }
  // Returns whether the store's node was removed while it had the partition's last copy.
  bool wasGivenUp(PartitionId partition) const { return std::ranges::binary_search(givenUp_, partition); }

  // Returns whether the start affects the partition. The others keep their epochs, and the store drops their
  // data.
  bool concerns(PartitionId partition, const PartitionMark* mark) const {
    if (state_.partitions->owns(start_.member, partition)) return true;
    PartitionCopies copies = state_.copiesOf(partition);
    const Gathering gathering(state_, partition, copies, step_.index);
    if (gathering.isOpen()) {
      const bool offersSomething = mark != nullptr || mayHaveAnything();
      // Even a report without data can end the wait (rule WaitForOwnersOfNewestMark).
      const bool wasAwaited = isLastAwaited_ || gathering.isWitness(node_);
      return offersSomething || wasAwaited;
    }
    if (mark == nullptr || !mark->hasData()) return false;
    // The store is no owner, but has data. It may drop that only if the cluster knows the data's epoch (rule
    // MergeUnknownMarks), has not continued without it, and has a serving copy
    // (rule DropOnlyWhenOthersServe).
    const bool mayHaveOtherWrites = !gathering.isCovered(*mark) || wasGivenUp(partition);
    const bool isServed = state_.holdsLiveCopy(state_.partitions->primaryOf(partition), partition);
    return mayHaveOtherWrites || !isServed;
  }

  void applyToPartition(PartitionId partition, const PartitionMark* mark) {
    PartitionCopies& copies = changes_.of(partition);
    Gathering& gathering = changes_.gatheringOf(partition);
    const bool hasData = mark != nullptr && mark->hasData();
    const bool hasAllItsWrites =
        start_.data == StoredData::Complete && hasData && mark->holding == Holding::Complete;
    const StoredData data =
        volumes_.isOutdated(partition, mark, copies) ? StoredData::Incomplete : start_.data;
    const bool isAwaited = copies.emptied() == start_.member;
    if (data == StoredData::Incomplete) {
      volumes_.lost(partition, copies);
    } else if (hasAllItsWrites && (isAwaited || isFirst_)) {
      if (isAwaited) volumes_.regained(partition);
      copies.confirm(start_.member, step_.index);  // rules LostDataIsAwaited and NewDirectoryNeedsMarks
    }
    if (data == StoredData::Incomplete && awaitsData(copies))
      copies.awaitData(start_.member);
    else
      copies.returned(start_.member, data, step_.index);
    gathering.started(start_.member, data, mark);
    if (mayHaveAnything()) gathering.offerUnmarked(start_.member);
    // The partition has continued without this last copy, so its writes are merged although the epoch is
    // known.
    if (hasData && wasGivenUp(partition) && !gathering.isOpen()) gathering.offerExtra(start_.member, *mark);
  }

  ApplyStep& step_;
  const ClusterState& state_;
  const StartStore& start_;
  const std::vector<PartitionMark> marks_;
  const NodeId node_;
  const bool isFirst_;  // It is the first start since the node got its data directory, or since a recovery.
  StoreVolumes volumes_;
  bool isLastAwaited_ = false;  // No other store has yet to report.
  std::vector<PartitionId> givenUp_;
  CopyChanges changes_;
};

}  // namespace

Outcome applyBody(ApplyStep& step, const StartStore& command) {
  step.spendOnPartitionsOf(command.member);
  step.spend(command.marks ? command.marks->entries.size() : 0);
  if (auto refusal = whyNotStart(step.state, command)) return *std::move(refusal);
  if (!tracksStores(step.state)) {
    startUntracked(step, command);
  } else if (const auto foreign = foreignDataOf(step.state, command)) {  // rule RefuseForeignData
    const NodeId node(step.state.nodeIdOf(command.member));
    storeFailed(step, command.member, {node, StoreState::Foreign, command.run, {}, *foreign});
  } else if (auto refusal = whyNotServeYet(step.state, command.member)) {
    return *std::move(refusal);
  } else {
    StartStoreApplier(step, command).carryOut();
  }
  return {};
}

Outcome applyBody(ApplyStep& step, const AdoptStores& command) {
  ClusterState& state = step.state;
  if (!tracksStores(state)) return adoptWithoutStores(step, command.above);
  ClusterFacts facts = *state.facts;
  Epoch highest = command.above;
  for (const auto& entry : state.stores) {
    const StoreRecord& application = entry.value;
    if (application.state != StoreState::Foreign) continue;
    if (application.foreign.partitionCount != facts.partitionCount)
      return refused(OutcomeCode::IllegalTransition, problemOf(state, application));
    highest = std::max(highest, application.foreign.epoch);
    if (std::ranges::count(facts.adopted, application.foreign.cluster) == 0)
      facts.adopted.push_back(application.foreign.cluster);
  }
  const bool hasForeign = facts.adopted.size() > state.facts->adopted.size();
  const bool hasServers = !hasForeign && usesHooks(state) && !command.above;
  if (hasServers) {
    if (auto refusal = whyNotAdoptServers(state)) return *std::move(refusal);
    // Nobody knows the epochs in the servers' data. The time is above them, also after an earlier adoption.
    const auto time = std::chrono::duration_cast<std::chrono::milliseconds>(step.now.time_since_epoch());
    highest = std::max(highest, Epoch(static_cast<std::uint64_t>(std::max<std::int64_t>(time.count(), 0))));
  }
  if (state.level >= kServerGuardsLevel && !hasForeign && !command.above && state.stores.empty() &&
      !followed(state).empty())
    return refused(OutcomeCode::NotWaiting,
                   "no copy hook or store has started: start the servers, and see clusterkit check");
  if (!hasForeign && !hasServers && !command.above)
    return refused(OutcomeCode::NotWaiting,
                   "no store has reported the data of another cluster: start the stores first");
  if (facts.adopted.size() > kMaxAdoptedClusters || highest.value > kMaxStoredEpoch)
    return refused(OutcomeCode::InvalidArgument,
                   "a cluster may adopt 64 others, and epochs up to " + std::to_string(kMaxStoredEpoch));
  state.facts = std::make_shared<const ClusterFacts>(std::move(facts));
  if (hasForeign) awaitAdoptedApplications(step);
  const std::uint64_t rise = riseAbove(*state.partitions, highest);
  CopyChanges changes(step, ChangeReason::Gathering);
  if (hasServers) mergeServers(step, changes);
  for (std::uint32_t p = 0; p < state.partitions->partitionCount(); ++p) {
    Gathering& gathering = changes.gatheringOf(PartitionId(p));
    if (hasForeign) gathering.awaitAdopted();
    if (hasServers && !gathering.isMerging()) changes.giveUp(PartitionId(p));
  }
  state.partitions = std::make_shared<const PartitionMap>(state.partitions->withEpochsRaised(rise));
  changes.commit();
  return {};
}

}  // namespace clusterkit
