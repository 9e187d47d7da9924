#include "cluster/model/tracked_copies.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace clusterkit {
namespace {

constexpr std::size_t kMaxCopySources = 2;

bool isIn(const Owners& members, MemberId member) { return std::ranges::count(members, member) > 0; }

void addOnce(Owners& members, MemberId member) {
  if (!isIn(members, member)) members.push_back(member);
}

Owners selected(const Owners& members, const std::function<bool(MemberId)>& test) {
  Owners some;
  std::ranges::copy_if(members, std::back_inserter(some), test);
  return some;
}

bool hasEntry(const std::vector<FillingOwner>& orders, MemberId member) {
  return std::ranges::count(orders, member, &FillingOwner::member) > 0;
}

void eraseEntry(std::vector<FillingOwner>& orders, MemberId member) {
  std::erase_if(orders, [member](const FillingOwner& one) { return one.member == member; });
}

}  // namespace

TrackedCopies::TrackedCopies(const ClusterState& state, PartitionId partition, LogIndex index)
    : state_(state), index_(index), primary_(state.partitions->primaryOf(partition)) {
  const auto owners = state.partitions->ownersOf(partition);
  listed_.assign(owners.begin(), owners.end());
  if (const CopiesRecord* known = state.copies.find(BigEndianKey(partition))) {
    record_ = *known;
  } else {
    record_.partition = partition;
    record_.whole = record_.assigned = listed_;
  }
  if (const Handoff* move = state.findHandoff(partition)) target_ = move->target;
}

OwnerCondition TrackedCopies::conditionOf(MemberId member) const {
  const NodeRecord* node = state_.findNode(member);
  return node != nullptr ? node->condition : OwnerCondition::Away;
}

bool TrackedCopies::isInSync(MemberId member) const { return isIn(record_.whole, member); }

bool TrackedCopies::isServed() const {
  return std::ranges::any_of(record_.whole, [this](MemberId owner) { return works(owner); });
}

std::optional<CopiesRecord> TrackedCopies::record() const {
  const CopiesRecord& r = record_;
  const bool isAtRest = target_.empty() && r.copying.empty() && r.unconfirmed.empty() && !r.changedAt &&
                        std::ranges::is_permutation(r.whole, listed_) &&
                        std::ranges::is_permutation(r.assigned, listed_);
  return isAtRest || listed_.empty() ? std::nullopt : std::optional(r);
}

// --- Events ---

// A running copy may have read a source that has failed since, or that has started again without its data.
void TrackedCopies::conditionChanged(MemberId member) {
  if (isInSync(member) || isIn(record_.unconfirmed, member)) withdrawAllOrders();
}

void TrackedCopies::started(MemberId member, Start start) {
  conditionChanged(member);
  withdrawOrder(member);
  const auto isOtherWithHook = [&](MemberId owner) {
    return owner != member && !state_.findNode(owner)->dataHooks.empty();
  };
  if (isInSync(member) && std::ranges::none_of(record_.whole, isOtherWithHook)) {
    // rule LastOwnerStays: nobody is known to have more, but the others may have what it has lost.
    if (start == Start::Again) continueWith(member);
    return;
  }
  if (isInSync(member)) leaveSync(member);
  if (start == Start::First) std::erase(record_.earlier, member);
  eraseEntry(record_.filling, member);
  std::erase(listed_, member);  // rule StartUnlists
}

bool TrackedCopies::copied(MemberId member, LogIndex order) {
  const FillingOwner entry{member, order};
  if (!order || std::erase(record_.copying, entry) + std::erase(record_.filling, entry) == 0) return false;
  if (record_.failed == member) {
    record_.failed = {};
    record_.error.clear();
  }
  if (member == primary_) {
    for (const MemberId source : sourcesFor(member)) merged(source);
  } else if (!isIn(listed_, member)) {
    listed_.push_back(member);
  } else {
    addOnce(record_.whole, member);
    std::erase(record_.earlier, member);
  }
  return true;
}

bool TrackedCopies::missed(MemberId member, LogIndex order) {
  const FillingOwner entry{member, order};
  if (!order || std::ranges::count(record_.copying, entry) + std::ranges::count(record_.filling, entry) == 0)
    return false;
  withdrawOrder(member);
  if (isInSync(member)) addOnce(retries_, member);
  return true;
}

bool TrackedCopies::failed(MemberId member, LogIndex order, const std::string& error) {
  if (!order && isInSync(member) && !hasEntry(record_.copying, member))
    addOnce(retries_, member);
  else if (!missed(member, order))
    return false;
  if (record_.failed != member || !error.empty()) record_.error = error;
  record_.failed = member;
  return true;
}

// rule UnfinishedOwnerIsUnlisted
void TrackedCopies::lags(MemberId member) {
  if (hasEntry(record_.filling, member)) std::erase(listed_, member);
  eraseEntry(record_.filling, member);
}

void TrackedCopies::verified(LogIndex index) {
  if (record_.changedAt <= index) record_.earlier.clear();
}

void TrackedCopies::settled(LogIndex index) {
  if (record_.changedAt <= index) record_.changedAt = {};
}

bool TrackedCopies::giveUpWaiting() {
  if (isServed()) return false;
  // An owner that is listed has made its first copy, or was in sync until it went down.
  for (const Owners& candidates : {listed_, record_.assigned, target_}) {
    const auto found = std::ranges::find_if(candidates, [this](MemberId owner) { return works(owner); });
    if (found == candidates.end()) continue;
    continueWith(*found);
    return true;
  }
  return false;
}

// While the partition lacks a copy, the member becomes an owner again, so that it need not drop its data only
// to copy it back.
void TrackedCopies::hasUnmergedData(MemberId member) {
  if (member == primary_) return;
  withdrawOrder(primary_);
  addOnce(record_.unconfirmed, member);
  if (target_.empty() && record_.assigned.size() < state_.facts->replicationFactor)
    addOnce(record_.assigned, member);
}

void TrackedCopies::removed(MemberId member) {
  conditionChanged(member);
  // Without a new owner, the move would release a copy that nothing replaces.
  if (isIn(target_, member) && !isIn(record_.assigned, member)) target_.clear();
  forget(member);
  for (Owners* members : {&record_.assigned, &record_.unconfirmed, &target_}) std::erase(*members, member);
  if (record_.assigned.empty()) record_.assigned = target_.empty() ? listed_ : target_;
  if (!record_.whole.empty()) return;
  // The operator has given up the last in-sync copy, so the best of the others continues.
  if (!record_.earlier.empty())
    continueWith(record_.earlier.back());
  else if (!giveUpWaiting() && !record_.assigned.empty())
    continueWith(listed_.empty() ? record_.assigned.front() : listed_.front());
}

void TrackedCopies::renamed(MemberId old, MemberId member) {
  withdrawOrder(old);
  eraseEntry(record_.filling, old);
  for (Owners* members :
       {&listed_, &target_, &record_.assigned, &record_.whole, &record_.earlier, &record_.unconfirmed})
    std::ranges::replace(*members, old, member);
  if (primary_ == old) primary_ = member;
  if (record_.failed == old) record_.failed = member;
}

// --- Steps ---

// Each step relies on the ones before: who is in sync decides who is the primary, both decide who may be
// released, and only the owners that remain are told to copy.
void TrackedCopies::advance(const ChoosePrimary& choose) {
  if (listed_.empty()) return;
  shrink();
  failOver(choose);
  unlistUnfit();
  if (isServed()) dropUnwanted();
  finish();
  orderCopies();
  if (!hasEntry(record_.copying, record_.failed) && !hasEntry(record_.filling, record_.failed)) {
    record_.failed = {};
    record_.error.clear();
  }
}

// Writes continue without an owner that has failed, so it is no longer in sync. If no in-sync owner works,
// nothing is written, and they all stay in sync (rule LastOwnerStays).
void TrackedCopies::shrink() {
  std::erase_if(record_.unconfirmed, [this](MemberId owner) {
    return conditionOf(owner) == OwnerCondition::NoHook && state_.findNode(owner)->unmerged.empty();
  });
  if (!isServed()) {
    // rule OutageHasNoLastOwner: owners that fail together are seen to fail one after another.
    const Owners returned = selected(record_.earlier, [this](MemberId owner) { return works(owner); });
    if (returned.empty()) return;
    continueWith(returned.back());
  }
  for (const MemberId owner : Owners(record_.whole))
    if (!works(owner) && conditionOf(owner) != OwnerCondition::NoHook) leaveSync(owner);
}

// rule OnlyInSyncOwnersServe
void TrackedCopies::failOver(const ChoosePrimary& choose) {
  const Owners others = selected(record_.whole, [this](MemberId owner) { return owner != primary_; });
  const Owners working = selected(others, [this](MemberId owner) { return works(owner); });
  if (isInSync(primary_) && (!wantedPrimary_ || working.empty())) return;
  // The primary of a running move must not return to the node that has just lost it.
  if (!target_.empty() && target_.front() == primary_)
    std::rotate(target_.begin(), target_.begin() + 1, target_.end());
  const auto hasHook = [this](MemberId owner) { return !state_.findNode(owner)->dataHooks.empty(); };
  const Owners withHook = selected(others, hasHook);
  if (working.empty())
    makePrimary(withHook.empty() ? others.front() : withHook.front());
  else
    makePrimary(isIn(working, wantedPrimary_) ? wantedPrimary_ : choose(working));
  // A program that does not wait for all replicas may have written more to another owner.
  for (const MemberId owner : record_.whole)
    if (owner != primary_ && works(owner)) addOnce(record_.unconfirmed, owner);
  hasFailedOver_ = true;
}

// An owner that was in sync until its node went down stays listed, and merges only once when it returns.
// Writers would wait in vain for a failed program. An owner that has not finished its copy would disagree
// with the others about its role while it is cut off (rule UnfinishedOwnerIsUnlisted).
void TrackedCopies::unlistUnfit() {
  for (const MemberId owner : Owners(listed_)) {
    const bool isInterrupted = hasEntry(record_.filling, owner) && !(works(owner) && isIn(goal(), owner));
    if (isInSync(owner) || (!isInterrupted && conditionOf(owner) != OwnerCondition::Failed)) continue;
    eraseEntry(record_.filling, owner);
    std::erase(listed_, owner);
  }
  std::erase_if(record_.copying, [this](const FillingOwner& copier) {
    return !works(copier.member) || !(isIn(goal(), copier.member) || isInSync(copier.member));
  });
}

// The target of a move that was canceled or replaced has nothing that an in-sync owner lacks.
void TrackedCopies::dropUnwanted() {
  const auto isUnwanted = [this](MemberId member) {
    return !isInSync(member) && !isIn(record_.assigned, member) && !isIn(target_, member);
  };
  Owners unwanted = selected(listed_, isUnwanted);
  if (const Handoff* move = state_.findHandoff(record_.partition))
    for (const MemberId member : selected(move->target, isUnwanted)) addOnce(unwanted, member);
  for (const MemberId member : unwanted) release(member);
}

bool TrackedCopies::canTakeOver(MemberId member) const {
  return isInSync(member) && works(member) && !state_.findNode(member)->stopping;
}

// rule ReleaseAfterAllCopies: every new owner is in sync. An owner that stays and is catching up is awaited
// only if it is to be the primary, or if an in-sync copy is about to be given up.
bool TrackedCopies::isReadyToFinish() const {
  const bool releasesCopy =
      !std::ranges::all_of(record_.whole, [this](MemberId m) { return isIn(goal(), m); });
  const auto isAwaited = [&](MemberId member) {
    const bool isNew = !isIn(record_.assigned, member);
    const bool isNeeded = releasesCopy || (!target_.empty() && member == target_.front());
    return isInSync(member) ? isNew && !works(member)
                            : isNew || (isNeeded && conditionOf(member) == OwnerCondition::Works);
  };
  const auto isReliable = [&](MemberId member) { return isInSync(member) && works(member); };
  return std::ranges::none_of(goal(), isAwaited) &&
         (!releasesCopy || std::ranges::any_of(goal(), isReliable));
}

void TrackedCopies::finish() {
  Owners leaving = selected(record_.assigned, [this](MemberId owner) { return !isIn(goal(), owner); });
  for (const MemberId owner : listed_)
    if (!isIn(goal(), owner)) addOnce(leaving, owner);
  if ((target_.empty() && leaving.empty()) || !isReadyToFinish()) return;
  const Owners fit = selected(goal(), [this](MemberId owner) { return canTakeOver(owner); });
  const bool isWanted =
      !fit.empty() && (!isIn(goal(), primary_) || (!target_.empty() && fit.front() == target_.front()));
  if (isWanted && fit.front() != primary_) {
    const MemberId former = primary_;
    makePrimary(fit.front());
    // A program that writes to no replica has its latest writes only there.
    if (works(former)) addOnce(record_.unconfirmed, former);
  }
  if (!isIn(goal(), primary_) || (!leaving.empty() && !isServed())) return;
  // rule OldPrimaryLingers: it may still serve reads under an older map, so it must get its successor's
  // writes.
  const auto isStillNeeded = [this](MemberId owner) {
    return works(owner) && (record_.changedAt || isIn(record_.unconfirmed, owner));
  };
  if (std::ranges::any_of(leaving, isStillNeeded)) return;
  // An in-sync owner may be a source of the replicas. The primary's sources are still needed, and so stay.
  if (std::ranges::any_of(leaving, [this](MemberId owner) { return isInSync(owner); }))
    for (const MemberId member : goal())
      if (member != primary_) withdrawOrder(member);
  for (const MemberId owner : leaving) release(owner);
  hasFinishedMove_ = !target_.empty();
  if (hasFinishedMove_) record_.assigned = std::exchange(target_, {});
  listed_ = selected(record_.assigned, [this](MemberId owner) { return isIn(listed_, owner); });
  std::stable_partition(listed_.begin(), listed_.end(), [this](MemberId owner) { return owner == primary_; });
}

// A copy reads the primary and one more owner, since either may have restarted without its data a moment ago
// (rule TwoSources). A node without a data hook is a source only if no other owner has one. It may run an
// earlier version of the application, but more likely runs none.
Owners TrackedCopies::sourcesFor(MemberId member) const {
  if (member == primary_)
    return selected(record_.unconfirmed, [this](MemberId owner) { return works(owner); });
  Owners inSync = selected(listed_, [&](MemberId owner) { return owner != member && isInSync(owner); });
  const auto lacksHook = [this](MemberId owner) { return conditionOf(owner) == OwnerCondition::NoHook; };
  if (isServed())
    std::erase_if(inSync, [this](MemberId owner) { return !works(owner); });
  else if (!std::ranges::all_of(inSync, lacksHook))
    return {};
  inSync.resize(std::min(inSync.size(), kMaxCopySources));
  return inSync;
}

void TrackedCopies::orderCopy(MemberId member, std::vector<FillingOwner>& orders) {
  Owners sources = sourcesFor(member);
  if (sources.empty()) return;
  eraseEntry(orders, member);
  orders.push_back({member, index_});
  orders_.push_back({member, std::move(sources), isIn(record_.assigned, member)});
}

void TrackedCopies::orderCopies() {
  if (isIn(retries_, primary_) && sourcesFor(primary_).empty())
    for (const MemberId owner : record_.whole)
      if (owner != primary_ && works(owner)) addOnce(record_.unconfirmed, owner);
  for (const MemberId owner : record_.whole)
    if ((owner == primary_ || isIn(retries_, owner)) && works(owner) && !hasEntry(record_.copying, owner))
      orderCopy(owner, record_.copying);
  // Nobody is in sync with a primary that has yet to get the data of an owner that is not.
  const bool isPrimaryIncomplete = std::ranges::any_of(
      record_.unconfirmed, [this](MemberId owner) { return works(owner) && !isInSync(owner); });
  for (const MemberId member : goal()) {
    if (isInSync(member) || conditionOf(member) != OwnerCondition::Works) continue;
    if (!isIn(listed_, member)) {
      if (!hasEntry(record_.copying, member)) orderCopy(member, record_.copying);  // rule CopyBeforeListing
    } else if (!hasEntry(record_.filling, member)) {
      record_.filling.push_back({member, LogIndex()});
      record_.changedAt = index_;
    } else if (std::ranges::count(record_.filling, FillingOwner{member, LogIndex()}) > 0 &&
               !record_.changedAt && !isPrimaryIncomplete) {
      orderCopy(member, record_.filling);  // rule MergeAfterListing
    }
  }
}

// --- Changes of single fields ---

// Makes an owner in sync although it may lack writes. It serves at once, and merges the others' data as soon
// as they work.
void TrackedCopies::continueWith(MemberId successor) {
  withdrawAllOrders();
  eraseEntry(record_.filling, successor);
  std::erase(record_.earlier, successor);
  std::erase(listed_, successor);
  listed_.insert(listed_.begin(), successor);
  addOnce(record_.whole, successor);
  for (const MemberId owner : Owners(record_.whole))
    if (owner != successor && conditionOf(owner) != OwnerCondition::NoHook) leaveSync(owner);
  const auto mayHaveData = [&](MemberId owner) {
    return owner != successor && !state_.findNode(owner)->dataHooks.empty();
  };
  Owners others = selected(record_.assigned, mayHaveData);
  for (const Owners* members : {&listed_, &record_.unconfirmed})
    for (const MemberId owner : selected(*members, mayHaveData)) addOnce(others, owner);
  hasFailedOver_ = primary_ != successor;
  if (hasFailedOver_) makePrimary(successor);
  record_.unconfirmed = std::move(others);
}

// rule MissingOwnerIsMerged: a source that is not in sync may have had writes that the other owners lack.
void TrackedCopies::merged(MemberId source) {
  std::erase(record_.unconfirmed, source);
  if (isInSync(source)) return;
  for (const MemberId owner : Owners(record_.whole))
    if (owner != primary_ && works(owner)) leaveSync(owner);
  if (!isIn(listed_, source) && !isIn(record_.assigned, source) && !isIn(target_, source)) release(source);
}

void TrackedCopies::leaveSync(MemberId member) {
  withdrawAllOrders();
  std::erase(record_.whole, member);
  std::erase(record_.unconfirmed, member);
  record_.earlier.push_back(member);
  record_.changedAt = index_;
}

void TrackedCopies::makePrimary(MemberId member) {
  withdrawOrder(primary_);
  withdrawOrder(member);
  std::erase(record_.unconfirmed, member);
  std::stable_partition(listed_.begin(), listed_.end(), [member](MemberId owner) { return owner == member; });
  primary_ = member;
  record_.changedAt = index_;
}

// orderCopies() gives a new order if one is still needed, and a report of the old one has no effect.
void TrackedCopies::withdrawOrder(MemberId member) {
  eraseEntry(record_.copying, member);
  for (FillingOwner& entry : record_.filling)
    if (entry.member == member) entry.order = {};
}

void TrackedCopies::withdrawAllOrders() {
  record_.copying.clear();
  for (FillingOwner& entry : record_.filling) entry.order = {};
}

// A node that the primary has yet to merge may have the only copy of a write, so merged() releases it.
void TrackedCopies::release(MemberId member) {
  if (state_.findNode(member) != nullptr && !isIn(record_.unconfirmed, member)) released_.push_back(member);
  forget(member);
}

void TrackedCopies::forget(MemberId member) {
  eraseEntry(record_.copying, member);
  eraseEntry(record_.filling, member);
  for (Owners* members : {&listed_, &record_.whole, &record_.earlier}) std::erase(*members, member);
}

}  // namespace clusterkit
