#include "clients/cpp/sharding/stop_progress.hpp"

namespace clusterkit {
namespace {

// Decides whether one partition can do without a store whose stop the cluster knows.
StopProgress progressOfPartition(const StoppingStore& store, const PartitionOwnership& now,
                                 const OwnershipMap& map) {
  const bool countsOnStore = now.isWhole(store.member) || now.isSource(store.member);
  if (!countsOnStore) return StopProgress::Done;
  // A closing store is meant to stay in sync (rule ClosedStoreStaysWhole), so another primary is enough.
  const bool hasOtherPrimary = now.primary && now.primary != store.member;
  if (store.isClosing && hasOtherPrimary) return StopProgress::Done;
  // The store stays in sync until another owner is known to work (rules LastWholeOwnerStaysWhole and
  // ShrinkTowardAWorkingOwner). That happens when a copy ends, or when a running primary confirms it after an
  // election.
  const bool isCopyRunning = !now.filling.empty();
  const StoreStatus* primary = map.storeOf(now.primary);
  const bool isPrimaryRunning = primary != nullptr && primary->state == StoreState::Running;
  return isCopyRunning || isPrimaryRunning ? StopProgress::Waiting : StopProgress::Needed;
}

}  // namespace

StopProgress stopProgressOf(const StoppingStore& store, const OwnershipMap& map) {
  // A handover needs a cluster that knows this store.
  if (!store.serves) return StopProgress::Needed;
  // A refused Close is not reported again, whereas a Stop is repeated until the cluster knows it.
  if (store.isRunning) return store.isCloseRefused ? StopProgress::Needed : StopProgress::Unreported;
  // These writes still have to be handed over to their new primaries.
  if (store.hasWrites) return StopProgress::Waiting;
  // Waiting beats Needed, so that every partition that can be handed over is, even if another one cannot.
  bool isNeeded = false;
  for (std::size_t p = 0; p < map.partitions.size(); ++p) {
    const StopProgress progress = progressOfPartition(store, map.partitions[p], map);
    if (progress == StopProgress::Waiting) return StopProgress::Waiting;
    if (progress == StopProgress::Needed) isNeeded = true;
  }
  return isNeeded ? StopProgress::Needed : StopProgress::Done;
}

}  // namespace clusterkit
