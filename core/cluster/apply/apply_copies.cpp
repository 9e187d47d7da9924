// Maintains the copies of partitions with `handoff = safe`, as nodes leave and return, stores start and
// report, and partitions move.
#include "cluster/apply/apply_copies.hpp"

#include <algorithm>

#include "cluster/apply/apply_moves.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {
namespace {

// From this level on, every live owner counts for the health again after a change of the handoff mode.
constexpr FeatureLevel kModeRecountLevel = 2;

}  // namespace

CopyChanges::Change::Change(const ApplyStep& step, PartitionId partition, bool hooks)
    : copies(step.state.copiesOf(partition)),
      gathering(step.state, partition, copies, step.index, hooks),
      oldPrimary(step.state.partitions->primaryOf(partition)),
      oldSource(copies.source()),
      oldSources(hooks ? hookSources(step.state, partition, copies) : Owners()) {
  step.spend(3);
}

NodeId CopyChanges::idOf(MemberId member) const {
  return member == gone_.first ? gone_.second : NodeId(step_.state.nodeIdOf(member));
}

void CopyChanges::commit() {
  std::vector<OwnerChange> owners;
  for (auto& [partition, change] : changes_) {
    settle(partition, change);
    owners.push_back({partition, change.copies.owners()});
  }
  setOwners(step_, std::move(owners), reason_, EpochRise::Always);  // rule EveryChangeRaisesEpoch
  for (const auto& [partition, change] : changes_) emitEvents(partition, change);
  completeIfDone(step_);
}

bool CopyChanges::giveUp(Change& change) {
  const ClusterState& state = step_.state;
  if (change.gathering.isServed()) return false;
  if (tracksStores(state)) return change.gathering.giveUp();
  const MemberId successor = change.copies.bestSuccessor([this](MemberId member) { return isUp(member); });
  if (successor) change.copies.promote(successor, step_.index);
  return static_cast<bool>(successor);
}

// Returns whether an offline partition may continue with incomplete data, without an operator's command
// (docs/concepts/replication.md, "When no in-sync owner is available").
bool CopyChanges::givesUpByItself(const Change& change) const {
  const ClusterState& state = step_.state;
  const auto isLive = [&state](MemberId member) { return state.isLiveMember(member); };
  const auto responds = [&state](MemberId member) { return applicationResponds(state, member); };
  // The operator consented when removing the last owner. After a restore, however, a store may have the data.
  const bool hadNoOwner = !change.oldPrimary;
  if (hadNoOwner && !change.gathering.isOpen()) return true;
  if (state.rebalancePolicy->noWholeOwner != NoWholeOwner::Promote)
    return false;  // rule LastWholeOwnerStaysWhole

  // The operator prefers stale data to none. Even so, the partition waits where that is likely to be short.
  // After a restore, it waits for the first store.
  if (change.gathering.isOpen()) return std::ranges::any_of(change.copies.owners(), responds);
  // It waits for a merge as long as all sources can be read.
  if (const Owners sources = change.gathering.sources(); !sources.empty())
    return !std::ranges::all_of(sources, responds);
  if (change.gathering.awaitsFullServer()) return false;
  // It waits for a failed store whose node is up.
  return std::ranges::none_of(change.copies.whole(), isLive);
}

// The steps depend on each other: who is in sync decides who may be released, and both decide who copies from
// whom.
void CopyChanges::settle(PartitionId partition, Change& change) {
  settleInSyncOwners(change);
  endHandoff(partition, change);
  if (byHooks()) {
    releaseSurplus(partition, change);
    orderNeededCopies(partition, change.copies);
  }
  withdrawOrdersOfHeldNodes(change.copies);
  const ClusterState& state = step_.state;
  const bool hasNewSource =
      byHooks() && !difference(hookSources(state, partition, change.copies), change.oldSources).empty();
  if (hasNewSource || change.copies.source() != change.oldSource) renewOrdersOfHooks(change.copies);
  const auto hasStarted = [&state](MemberId member) { return applicationResponds(state, member); };
  if (std::ranges::any_of(change.copies.whole(), hasStarted)) change.copies.setUnwritten(false);
  save(partition, change);
  recordRollback(partition, change);
}

// Decides which owners are in sync, and which is the primary. The gathering goes first, because it may find a
// way to continue without a loss. Only then may the partition give up writes.
void CopyChanges::settleInSyncOwners(Change& change) {
  const bool gathers = tracksStores(step_.state);
  if (change.ready) change.gathering.copiedFrom(change.oldSources);
  shrink(change.copies);  // A merge must not wait for an owner that can leave.
  if (gathers) change.gathering.settle();
  const bool gaveUp = givesUpByItself(change) && giveUp(change);
  if (gaveUp && gathers) change.gathering.settle();  // Giving up may have begun a merge.
  const Owners& dismissed = change.gathering.dismissed();
  change.released.insert(change.released.end(), dismissed.begin(), dismissed.end());
  // rule NoDropAfterALoss: a former owner whose drop is still due may now have the last copy of some writes.
  if (byHooks() && change.copies.mayHaveLostWrites()) change.gathering.keepAtFormerOwners();
  shrink(change.copies);
  change.copies.settle([this](MemberId member) { return isUp(member); }, change.preferred);
}

void CopyChanges::shrink(PartitionCopies& copies) const {
  if (step_.state.level < kVerifiedApplicationsLevel) return;
  copies.shrink([this](MemberId member) { return isUp(member); },
                [this](MemberId member) { return !keepsOutgoing_ && isKnownToWork(step_.state, member); },
                step_.index);
  // A store that only cannot write is still a better source than a dead one.
  const auto readable =
      std::ranges::find_if(copies.whole(), [this](MemberId member) { return step_.state.canServe(member); });
  if (copies.hasOutgoing() && readable != copies.whole().end()) copies.setSource(*readable);
}

// A node that is held back gets no new order to copy, whatever caused the order. If no owner is in sync, the
// partition is offline, and its merge does not wait.
void CopyChanges::withdrawOrdersOfHeldNodes(PartitionCopies& copies) const {
  if (copies.whole().empty()) return;
  for (const FillingOwner& copier : std::vector(copies.filling())) {
    const NodeRecord* node = step_.state.findNode(copier.member);
    if (copier.order == step_.index && node != nullptr && node->heldBack) copies.away(copier.member);
  }
}

// A hook cannot ask its source whether it has stayed in sync. A new order makes the report of its copy void.
void CopyChanges::renewOrdersOfHooks(PartitionCopies& copies) const {
  if (copies.whole().empty()) return;
  for (const FillingOwner& copier : std::vector(copies.filling())) {
    const StoreRecord* application = step_.state.findStore(copier.member);
    if (application != nullptr && application->byHooks)
      copies.returned(copier.member, StoredData::Complete, step_.index);
  }
}

void CopyChanges::save(PartitionId partition, const Change& change) {
  ClusterState& state = step_.state;
  const auto keep = [&](auto& collection, const auto& record) {
    if (record)
      put(collection, step_.seed(), *record);
    else
      collection.erase(BigEndianKey(partition));
  };
  uncountHealth(state, partition);
  keep(state.copies, change.copies.record(partition));
  countHealth(state, partition);
  keep(state.gatherings, change.gathering.record());
  const Owners& lacking = change.copies.whole().empty() ? change.copies.owners() : change.copies.whole();
  // With hooks and one copy, no later report would clear the mark.
  const bool isSettled = state.copies.find(BigEndianKey(partition)) == nullptr;
  if (change.copies.mayHaveLostWrites() && !lacking.empty() && !(isSettled && byHooks()))
    put(state.unproven, step_.seed(), {partition, lacking});
  else if (isSettled)
    state.unproven.erase(BigEndianKey(partition));
}

// A loss that the operator has accepted is no rollback, and neither is one after which the partition waits
// for the operator.
void CopyChanges::recordRollback(PartitionId partition, const Change& change) {
  ClusterState& state = step_.state;
  const PartitionCopies& copies = change.copies;
  if (state.level < kRollbackLevel || !copies.mayHaveLostWrites()) return;
  const bool isAutomatic =
      reason_ == ChangeReason::StoreStart || state.rebalancePolicy->noWholeOwner == NoWholeOwner::Promote;
  const bool continues = !copies.whole().empty() || copies.awaitedSuccessor() || change.gathering.isMerging();
  const OwnerHistory* history = state.ownerHistory.find(BigEndianKey(partition));
  if (isAutomatic && continues && history != nullptr)
    put(state.ownerHistory, step_.seed(), OwnerHistory{partition, history->changes, step_.index, step_.now});
}

// Releases the old owners, which then drop their data, as soon as enough of the target owners are in sync and
// up. While a failed owner is still in sync, no other owner is known to work, so no target counts as ready
// (rule ShrinkTowardAWorkingOwner).
void CopyChanges::endHandoff(PartitionId partition, Change& change) {
  ClusterState& state = step_.state;
  const Handoff* found = state.findHandoff(partition);
  if (found == nullptr) return;
  Handoff handoff = *found;
  handoff.waiting.clear();
  for (const MemberId member : handoff.target)
    if (!change.copies.isWhole(member) || !isUp(member) || change.copies.hasOutgoing())
      handoff.waiting.push_back(member);
  const std::size_t ready = handoff.target.size() - handoff.waiting.size();
  const std::size_t wanted = std::min<std::size_t>(state.facts->replicationFactor, handoff.target.size());
  if (ready < wanted) return putHandoff(step_, handoff);  // rule ReleaseAfterEnoughCopies
  change.preferred = handoff.target.front();
  release(change, difference(change.copies.owners(), handoff.target));
  state.handoffs.erase(BigEndianKey(partition));
  ++state.rebalance->partitionsMoved;
}

void CopyChanges::release(Change& change, const Owners& members) {
  change.released.insert(change.released.end(), members.begin(), members.end());
  for (const MemberId member : members) change.gathering.released(member);
  change.copies.remove(members, step_.index);
  shrink(change.copies);
  change.copies.settle([this](MemberId member) { return isUp(member); }, change.preferred);
}

// Emits at least one partition_change for each partition, so that consumers always know its owners and its
// epoch.
void CopyChanges::emitEvents(PartitionId partition, const Change& change) {
  const ClusterState& state = step_.state;
  const Epoch epoch = state.partitions->epochOf(partition);
  const NodeId before = idOf(change.oldPrimary), now = idOf(state.partitions->primaryOf(partition));
  if (change.ready) step_.emit(PartitionReady{partition, idOf(change.ready), epoch});
  const Owners sources = change.copies.whole().empty() ? change.gathering.sources() : change.copies.whole();
  bool hasEmittedChange = false;
  for (const FillingOwner& copier : change.copies.filling()) {
    if (copier.order != step_.index) continue;
    step_.emit(PartitionChange{partition, copySources(state, sources, copier.member), idOf(copier.member),
                               reason_, before, now, epoch});
    hasEmittedChange = true;
  }
  if (!hasEmittedChange) emitOwners(step_, partition, before, reason_);
  for (const MemberId member : change.released) step_.emit(PartitionReleased{partition, idOf(member), epoch});
}

void nodeWentDown(ApplyStep& step, MemberId member, const std::vector<OwnerChange>& promotions) {
  CopyChanges changes(step, ChangeReason::Failover);
  for (const PartitionId partition : ownedBy(step.state, member).all()) changes.of(partition).away(member);
  for (const OwnerChange& promotion : promotions)
    changes.prefer(promotion.partition, promotion.owners.front());
  changes.commit();
}

void nodeCameBack(ApplyStep& step, MemberId member) {
  CopyChanges changes(step, ChangeReason::Rejoin);
  for (const PartitionId partition : ownedBy(step.state, member).all())
    changes.of(partition).returned(member, StoredData::Complete, step.index);
  changes.commit();
}

void nodeIsReadmitted(ApplyStep& step, MemberId member) {
  step.spendOnPartitionsOf(member);
  CopyChanges changes(step, ChangeReason::Rejoin);
  for (const PartitionId partition : ownedBy(step.state, member).all())
    if (!step.state.copiesOf(partition).takesWrites(member))
      changes.of(partition).returned(member, StoredData::Complete, step.index);
  changes.commit();
}

// A removed node never returns, so a partition whose last copy it had stops waiting, and continues with the
// best data that is left. Only an operator can cause that: DeadNodes removes no owner, and whyNotRemove()
// demands consent for a last copy that is still readable.
void nodeWasRemoved(ApplyStep& step, MemberId member, const NodeId& id) {
  CopyChanges changes(step, ChangeReason::NodeRemoved);
  changes.name(member, id);
  for (const PartitionId partition : ownedBy(step.state, member).all()) {
    PartitionCopies& copies = changes.of(partition);
    const bool hadLastCopy = copies.hasLastCopy(member);
    copies.remove({member}, step.index);  // An owner that was in sync earlier takes over, if there is one.
    if (!hadLastCopy) continue;
    const bool hasSuccessor = !copies.whole().empty() || copies.awaitedSuccessor();
    if (!hasSuccessor)
      changes.giveUp(partition);
    else if (changes.byHooks())
      changes.gatheringOf(partition)
          .mergeOwners();  // Other servers may have writes that the successor lacks.
  }
  changes.commit();
}

void makePrimaries(ApplyStep& step, const std::vector<OwnerChange>& promotions) {
  CopyChanges changes(step, ChangeReason::Failover);
  for (const OwnerChange& promotion : promotions) {
    const MemberId wanted = promotion.owners.front();
    const bool canLead = step.state.holdsLiveCopy(wanted, promotion.partition);
    if (canLead && wanted != step.state.partitions->primaryOf(promotion.partition))
      changes.prefer(promotion.partition, wanted);
  }
  changes.commit();
}

void runSafeMoves(ApplyStep& step, const std::vector<OwnerChange>& moves) {
  CopyChanges changes(step, ChangeReason::Rebalance);
  for (const OwnerChange& move : moves) {
    step.state.pendingMoves.erase(BigEndianKey(move.partition));
    if (changes.byHooks()) changes.prepareHookMove(move.partition, move.owners);
    changes.of(move.partition).add(move.owners, step.index);
    putHandoff(step, {move.partition, step.index, move.owners, move.owners, step.now});
  }
  changes.commit();
}

// After a change of mode, nothing is known about the copies. The primary has been serving, so its data is
// authoritative, and the others copy it.
void changeHandoffMode(ApplyStep& step, HandoffMode after) {
  ClusterState& state = step.state;
  if (state.tracksCopies) return;       // Its programs move their data in the same way as before.
  step.spend(state.copies.size() / 4);  // The old records must be freed off the loop.
  state.copies = PersistentMap<CopiesRecord>(step.seed());
  state.gatherings = PersistentMap<GatheringRecord>(step.seed());
  state.stores = PersistentMap<StoreRecord>(step.seed());
  if (state.level >= kModeRecountLevel) step.nodesChanged = true;
  if (after != HandoffMode::Safe) return;
  step.nodesChanged = true;
  CopyChanges changes(step, ChangeReason::HandoffMode);
  for (std::uint32_t p = 0; p < state.partitions->partitionCount(); ++p) {
    const Owners owners = presentOwners(state, PartitionId(p));
    if (owners.size() > 1) changes.of(PartitionId(p)).trustOnly({owners.front()}, step.index);
    if (state.level < kServerGuardsLevel) continue;
    step.spend();
    for (const MemberId former : formerPrimaries(state, PartitionId(p)))
      changes.gatheringOf(PartitionId(p)).leaveBehind(former);
  }
  changes.commit();
  if (tracksStores(state)) beginToTrackApplications(step);
}

Outcome reportCopy(ApplyStep& step, const ReportPartitionReady& report) {
  CopyChanges changes(step, ChangeReason::HandoffCompleted);
  const bool known = step.state.partitions->contains(report.partition);
  if (!known || !changes.of(report.partition).report(report.member, report.handoff)) {
    return refused(OutcomeCode::NotWaiting,
                   toString(report.partition) +
                       " does not wait for this node, or `handoff` is not the order that "
                       "told it to copy");
  }
  changes.reported(report.partition, report.member);
  changes.commit();
  return {};
}

std::size_t reportCopies(ApplyStep& step, const ReportPartitionsReady& report) {
  CopyChanges changes(step, ChangeReason::HandoffCompleted);
  std::size_t accepted = 0;
  for (const ReadyCopy& copy : report.copies) {
    // The report is tried on a scratch copy first, because a partition that is touched gets a new epoch.
    const bool awaited = step.state.partitions->contains(copy.partition) &&
                         step.state.copiesOf(copy.partition).report(report.member, copy.handoff);
    if (!awaited || !changes.of(copy.partition).report(report.member, copy.handoff)) continue;
    changes.reported(copy.partition, report.member);
    ++accepted;
  }
  changes.commit();
  return accepted;
}

}  // namespace clusterkit
