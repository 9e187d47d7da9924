#include "cluster/apply/apply_gathering.hpp"

#include <algorithm>

namespace clusterkit {

Gathering::Gathering(const ClusterState& state, PartitionId partition, PartitionCopies& copies,
                     LogIndex order, bool hooks)
    : state_(state), copies_(copies), order_(order), hooks_(hooks), record_{{partition, {}, {}}} {
  if (const GatheringRecord* known = state.gatherings.find(BigEndianKey(partition))) record_ = *known;
  deferred_ = record_.deferred;
  kept_ = record_.kept;
  leftBehind_ = record_.leftBehind;
}

std::optional<GatheringRecord> Gathering::record() const {
  const bool isBlank = record_.phase == Phase::Settled && record_.offers.empty() && !record_.newest.cluster;
  GatheringRecord all = record_;
  all.deferred = deferred_;
  all.kept = kept_;
  all.leftBehind = stillLeftBehind();
  std::erase_if(all.deferred, [this](MemberId member) { return !copies_.owns(member); });
  std::erase_if(all.kept, [this](MemberId member) { return state_.findNode(member) == nullptr; });
  if (isBlank && all.deferred.empty() && all.kept.empty() && all.leftBehind.empty()) return std::nullopt;
  return all;
}

bool Gathering::isWitness(std::string_view node) const {
  return std::ranges::count(record_.newest.witnesses(), node) > 0;
}

bool Gathering::wasWhole(MemberId member) const {
  return std::ranges::count(record_.newest.whole, state_.nodeIdOf(member)) > 0;
}

Offer* Gathering::find(MemberId member) {
  const auto found = std::ranges::find(record_.offers, member, &Offer::member);
  return found != record_.offers.end() ? &*found : nullptr;
}

bool Gathering::has(MergeRole role) const {
  return std::ranges::count(record_.offers, role, &Offer::role) > 0;
}

// The store becomes an owner, so that it does not drop its data. A running merge lacks this offer, and starts
// again.
void Gathering::put(const Offer& offer) {
  copies_.add({offer.member}, order_);  // rule OfferingStoreIsOwner
  if (Offer* known = find(offer.member))
    *known = offer;
  else
    record_.offers.push_back(offer);
  if (record_.phase == Phase::Merging && offer.role != MergeRole::Spare) copies_.orderMerge({}, order_);
}

void Gathering::reopen(ClusterId before, Epoch epoch) {
  PartitionMark newest{record_.newest.partition, before, epoch};
  for (const MemberId member : copies_.whole()) newest.whole.emplace_back(state_.nodeIdOf(member));
  for (const FillingOwner& copier : copies_.filling())
    newest.filling.emplace_back(state_.nodeIdOf(copier.member));
  copies_.trustNobody();  // rule NobodyWholeAfterRestore
  record_ = {isOpen() ? record_.newest : newest, Phase::Open};
}

void Gathering::awaitAdopted() {
  const bool hasWrites = !copies_.isUnwritten();
  for (const MemberId member : copies_.trustNobody())
    if (hasWrites) put({member, MergeRole::Base});
  if (!isOpen()) record_.newest = noMark();
  record_.phase = Phase::Open;
}

bool Gathering::isCovered(const PartitionMark& mark) const {
  const auto upTo = [&mark](ClusterId cluster, Epoch epoch) {
    return mark.cluster == cluster && mark.epoch <= epoch;
  };
  return upTo(state_.facts->id, state_.partitions->epochOf(mark.partition)) ||
         upTo(record_.newest.cluster, record_.newest.epoch);
}

bool Gathering::isServed() const {
  return std::ranges::any_of(copies_.whole(), [this](MemberId member) { return state_.canServe(member); });
}

// Records an offer if the data of a starting store may be needed. A store with an offer is an owner, and
// keeps its data. A store that is no owner drops the partition.
void Gathering::started(MemberId member, StoredData data, const PartitionMark* mark) {
  const bool hasData = mark != nullptr && mark->hasData();
  const bool complete = hasData && data == StoredData::Complete && mark->holding == Holding::Complete;
  if (Offer* known = find(member); known != nullptr && known->role == MergeRole::Base) {
    // rule NewDirectoryNeedsMarks: the first store to start beside a new data directory may be another one.
    const bool isSameStore = state_.findNode(member)->storeStart || complete;
    if (data == StoredData::Complete && isSameStore) return;
    known->role = MergeRole::Extra;  // The store is no longer trusted, but what it still has is merged.
  }
  if (isOpen()) {
    // The report replaces an earlier one. Even the mark of a dropped partition names the owners of its epoch.
    std::erase_if(record_.offers, [member](const Offer& offer) { return offer.member == member; });
    if (mark != nullptr && mark->epoch > record_.newest.epoch) record_.newest = *mark;
    if (hasData) put({member, MergeRole::Unjudged, mark->cluster, mark->epoch, complete});
    return;
  }
  if (!hasData) return;
  if (!isCovered(*mark)) return offerExtra(member, *mark);  // rule MergeUnknownMarks
  // The in-sync owners have all of this data. It matters only if they never return, and the operator gives
  // up.
  const bool mayBeNeeded = !isServed() && !copies_.isWhole(member);
  if (mayBeNeeded && find(member) == nullptr) put({member, MergeRole::Spare, mark->cluster, mark->epoch});
}

void Gathering::offerExtra(MemberId member, const PartitionMark& mark) {
  put({member, MergeRole::Extra, mark.cluster, mark.epoch});
}

void Gathering::offerUnmarked(MemberId member) {
  if (isOpen() && find(member) == nullptr) put({member});
}

void Gathering::replace(MemberId old, MemberId member) {
  if (Offer* offer = find(old)) offer->member = member;
  for (Owners* some : {&deferred_, &kept_, &leftBehind_}) std::ranges::replace(*some, old, member);
}

}  // namespace clusterkit
