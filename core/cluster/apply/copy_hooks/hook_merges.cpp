// Decides which servers a merge by copy hooks reads, and which must keep their data. Such servers have no
// marks, so any of them may have writes that the others lack.
#include <algorithm>

#include "cluster/apply/apply_gathering.hpp"
#include "cluster/apply/apply_moves.hpp"

namespace clusterkit {

bool Gathering::isDeferred(MemberId member) const { return contains(deferred_, member); }

// Clients have never written to an owner without a store.
void Gathering::deferAllBut(const Owners& merged) {
  deferred_ = difference(copies_.owners(), merged);
  std::erase_if(deferred_, [this](MemberId owner) { return state_.findStore(owner) == nullptr; });
}

// An extra offer takes the partition offline for a merge, or restarts the running one. So a late owner waits
// while the in-sync owners cannot be read, and while the merger has reported, and is in sync, but the merge
// is not closed yet. An owner that was promoted before its hooks started must start first, because that
// start would take away its role as the base, and the partition would need another promotion.
void Gathering::admitDeferred() {
  if (deferred_.empty()) return;
  const auto responds = [this](MemberId owner) { return applicationResponds(state_, owner); };
  const bool hasReadableBase =
      state_.level < kEarlyPromotionLevel || std::ranges::any_of(copies_.whole(), responds);
  const bool canJoinAMerge = isMerging() ? copies_.whole().empty() : isServed() && hasReadableBase;
  if (!canJoinAMerge) return;
  for (const MemberId owner : Owners(deferred_)) {
    if (!copies_.owns(owner) || !applicationResponds(state_, owner)) continue;
    std::erase(deferred_, owner);
    // After a restore, giveUp() may have deferred a store without hooks. That one offers its data by itself.
    if (!hooks_ && state_.level >= kServerGuardsLevel) continue;
    put({owner, MergeRole::Extra});  // rule MergeLateOwners
  }
}

void Gathering::mergeOwners(MemberId awaited) {
  if (copies_.whole().empty() && !isMerging()) return;
  if (const Owners whole = copies_.trustNobody(); !whole.empty()) {
    record_ = {noMark(), Phase::Merging};
    for (const MemberId owner : whole)
      put({owner, owner == whole.front() ? MergeRole::Base : MergeRole::Extra});
  }
  if (awaited) put({awaited, MergeRole::Extra});
  deferAllBut(sources());
}

void Gathering::copiedFrom(const Owners& sources) {
  copied_ = sources;
  kept_ = difference(kept_, sources);
}

// A released server drops the partition, unless it is in `kept_`. It must not drop it if it may have writes
// that no in-sync owner has: it joined with data of its own, or has missed a merge. Only a copy from it that
// this very command has accepted shows otherwise (rule DropOnlyWhatWasCopied).
void Gathering::released(MemberId member) {
  const bool mayHaveMore = hasUnknownData(state_, member) || isDeferred(member);
  if (mayHaveMore && !contains(copied_, member) && !contains(kept_, member)) kept_.push_back(member);
  // A server that is no owner is not merged when it returns, so its data waits for an adoption.
  if (isDeferred(member) && state_.level >= kServerGuardsLevel) leaveBehind(member);
}

void Gathering::keepAtFormerOwners() {
  const OwnerHistory* history = state_.ownerHistory.find(BigEndianKey(record_.newest.partition));
  if (history == nullptr) return;
  for (const PastOwners& past : changesIn(*history)) {
    for (const NodeId& id : past.owners) {
      const NodeRecord* node = state_.findNode(id);
      if (node != nullptr && !copies_.owns(node->spec.member) && !contains(kept_, node->spec.member))
        kept_.push_back(node->spec.member);  // rule NoDropAfterALoss
    }
  }
}

void Gathering::leaveBehind(MemberId member) {
  if (!contains(leftBehind_, member)) leftBehind_.push_back(member);
}

// All other owners copy the data of the only in-sync one. A ShardedStore has its marks instead of this list.
Owners Gathering::stillLeftBehind() const {
  const StoreRecord* source = state_.findStore(copies_.source());
  if (!hooks_ && source != nullptr && source->run != 0) return {};
  Owners servers = leftBehind_;
  std::erase_if(servers, [this](MemberId server) {
    return state_.findNode(server) == nullptr || copies_.whole() == Owners{server};
  });
  return servers;
}

bool Gathering::hasOnlyEmptySuccessors() const {
  const auto hasData = [this](MemberId owner) {
    return copies_.wasInSync(owner) && storeWorks(state_, owner);
  };
  return hooks_ && state_.level >= kServerGuardsLevel && std::ranges::none_of(copies_.owners(), hasData);
}

void Gathering::recallLeftBehind() {
  if (!hasOnlyEmptySuccessors()) return;
  for (const MemberId server : leftBehind_)
    if (applicationResponds(state_, server) && storeWorks(state_, server)) copies_.add({server}, order_);
}

// An automatic promotion waits for a server that may have the data, as long as its node is up. That server is
// probably restarting, and an empty successor would serve none of the data (docs/reference/failover.md,
// "Promotion"). There is no time limit, but the operator can still promote.
bool Gathering::awaitsFullServer() const {
  // A server that announces an incomplete start, as after a crash without a marker, loses its in-sync
  // history, although the data may still be there. If the partition then has more owners than it needs, a
  // move was running, and the alternative is its empty target. So any owner that does not respond is worth
  // waiting for.
  const bool wasMoving = copies_.whole().empty() && copies_.owners().size() > state_.facts->replicationFactor;
  const auto isFullAndStarting = [&](MemberId owner) {
    const bool mayHaveData = wasMoving || copies_.wasInSync(owner);
    const bool hasServer = state_.isLiveMember(owner) && state_.findStore(owner) != nullptr;
    return mayHaveData && hasServer && !applicationResponds(state_, owner);
  };
  return hasOnlyEmptySuccessors() && std::ranges::any_of(copies_.owners(), isFullAndStarting);
}

}  // namespace clusterkit
