// Keeps the copies that hooks make to those that a partition needs. A hook may take hours, and may close its
// source meanwhile, so a surplus owner cannot wait for the next plan.
#include <algorithm>

#include "cluster/apply/apply_copies.hpp"
#include "cluster/apply/apply_moves.hpp"

namespace clusterkit {

bool CopyChanges::byHooks() {
  if (!byHooks_) byHooks_ = usesHooks(step_.state);
  return *byHooks_;
}

void CopyChanges::prepareHookMove(PartitionId partition, const Owners& target) {
  PartitionCopies& copies = of(partition);
  if (copies.whole().empty()) return;
  if (const MemberId source = copies.sourceForMove(target); applicationResponds(step_.state, source))
    copies.setSource(source);
  for (const MemberId owner : difference(copies.owners(), target)) copies.away(owner);
}

// The owners that the move has added come last, so they are released first. A target that has finished its
// copy stays if the partition would otherwise have too few in-sync owners (rule ReleaseAfterEnoughCopies), or
// if one of those has failed and may never return.
void CopyChanges::undoMove(const Handoff& handoff) {
  Change& change = changeOf(handoff.partition);
  PartitionCopies& copies = change.copies;
  const std::size_t wanted = step_.state.facts->replicationFactor;
  const Owners newestFirst(copies.owners().rbegin(), copies.owners().rend());
  for (const MemberId owner : newestFirst) {
    if (copies.whole().empty() || copies.owners().size() <= wanted) break;
    const bool canSpareACopy = copies.whole().size() > wanted && !copies.hasOutgoing();
    const bool isNeeded = copies.isWhole(owner) && !canSpareACopy;
    if (contains(handoff.target, owner) && !isNeeded) release(change, {owner});
  }
}

// Releases the owners that a partition no longer needs, so that their servers drop it. That is safe only
// while enough in-sync owners serve, and none of them has failed (rule ReleaseAfterEnoughCopies).
void CopyChanges::releaseSurplus(PartitionId partition, Change& change) {
  const PartitionCopies& copies = change.copies;
  const std::size_t wanted = step_.state.facts->replicationFactor;
  if (step_.state.findHandoff(partition) != nullptr) return;  // endHandoff() decides who stays.
  if (!change.gathering.isServed() || copies.hasOutgoing()) return;
  // With one copy, the hook may have closed its source, so a finished copy completes its move even if the
  // plan has been replaced. With more copies, the next plan removes an in-sync owner. `ready` was not in sync
  // before this command, so it is never `oldSource`.
  const bool hasJustMoved = wanted == 1 && copies.isWhole(change.ready) && copies.isWhole(change.oldSource);
  if (hasJustMoved) release(change, {change.oldSource});
  if (copies.whole().size() < wanted) return;
  // A deferred owner stays, because its data has yet to be merged (rule MergeLateOwners).
  Owners idle = copies.owners();
  std::erase_if(
      idle, [&](MemberId owner) { return copies.takesWrites(owner) || change.gathering.isDeferred(owner); });
  release(change, idle);
}

void CopyChanges::orderNeededCopies(PartitionId partition, PartitionCopies& copies) const {
  if (copies.whole().empty()) return;
  const Handoff* handoff = step_.state.findHandoff(partition);
  for (const MemberId owner : copies.owners()) {
    const bool isNeeded = handoff != nullptr ? contains(handoff->target, owner)
                                             : copies.whole().size() + copies.filling().size() <
                                                   step_.state.facts->replicationFactor;
    if (isNeeded && isUp(owner) && !copies.takesWrites(owner))
      copies.returned(owner, StoredData::Complete, step_.index);
  }
}

void abandonHookMoves(ApplyStep& step, const std::vector<Handoff>& handoffs, bool undoes) {
  CopyChanges changes(step, ChangeReason::Rebalance);
  if (!changes.byHooks()) return;
  for (const Handoff& handoff : handoffs) {
    changes.of(handoff.partition);  // commit() releases the targets that have failed.
    if (undoes) changes.undoMove(handoff);
  }
  changes.commit();
}

}  // namespace clusterkit
