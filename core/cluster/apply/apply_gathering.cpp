#include "cluster/apply/apply_gathering.hpp"

#include <algorithm>
#include <tuple>

namespace clusterkit {
namespace {

bool canMerge(const ClusterState& state, MemberId member) {
  const StoreRecord* application = state.findStore(member);
  return state.isLiveMember(member) && application != nullptr && application->state == StoreState::Running &&
         (application->run != 0 || application->byHooks);
}

}  // namespace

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
  if (!isOpen()) record_.newest = {record_.newest.partition, {}, {}};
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

void Gathering::started(MemberId member, StoredData data, const PartitionMark* mark) {
  const bool hasData = mark != nullptr && mark->hasData();
  const bool complete = hasData && data == StoredData::Complete && mark->holding == Holding::Complete;
  if (Offer* known = find(member); known != nullptr && known->role == MergeRole::Base) {
    const bool isSameApplication = state_.findNode(member)->storeStart || complete;
    if (data == StoredData::Complete && isSameApplication) return;
    known->role = MergeRole::Extra;
  }
  if (isOpen()) {
    std::erase_if(record_.offers, [member](const Offer& offer) { return offer.member == member; });
    if (mark != nullptr && mark->epoch > record_.newest.epoch) record_.newest = *mark;
    if (hasData) put({member, MergeRole::Unjudged, mark->cluster, mark->epoch, complete});
  } else if (hasData && !isCovered(*mark)) {
    offerExtra(member, *mark);  // rule MergeUnknownMarks
  } else if (hasData && find(member) == nullptr && !copies_.isWhole(member) && !isServed()) {
    put({member, MergeRole::Spare, mark->cluster, mark->epoch});
  }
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

// --- Judging the offers ---

bool Gathering::isIntact(const Offer& offer) const {
  return offer.complete && offer.cluster == record_.newest.cluster &&
         isWitness(state_.nodeIdOf(offer.member));
}

// If an owner in the newest mark has lost its data, a newer mark may have been lost with it. Then every store
// must report first.
void Gathering::classifyOffers() {
  const std::vector<NodeId> witnesses = record_.newest.witnesses();  // rule WaitForOwnersOfNewestMark
  const auto reported = [this](const NodeId& node) { return hasReported(state_, node); };
  std::size_t intact = 0;
  std::optional<Epoch> latest;  // This is the newest epoch in the marks of the intact in-sync owners.
  for (const Offer& offer : record_.offers) {
    intact += isIntact(offer) ? 1 : 0;
    if (isIntact(offer) && wasWhole(offer.member)) latest = std::max(latest.value_or(Epoch()), offer.epoch);
  }
  const bool hasWhole = latest && std::ranges::all_of(witnesses, reported);
  const bool isProven = hasWhole && intact == witnesses.size(), hasOwnWrites = has(MergeRole::Base);
  if (!isProven && !((hasWhole || hasOwnWrites) && awaitedApplications(state_).empty())) return;
  for (Offer& offer : record_.offers) {
    if (offer.role == MergeRole::Base) continue;
    const bool isCovered = offer.cluster ? offer.cluster == record_.newest.cluster : isProven;
    const bool isBase = isIntact(offer) && wasWhole(offer.member) && offer.epoch == latest;
    offer.role = hasOwnWrites || !isCovered ? MergeRole::Extra : isBase ? MergeRole::Base : MergeRole::Spare;
  }
  if (!hasWhole) record_.newest = {record_.newest.partition, {}, {}};
  record_.phase = Phase::Merging;
  if (state_.findHandoff(record_.newest.partition) != nullptr) return;  // The handoff decides who stays.
  for (const MemberId owner : copies_.owners())
    if (find(owner) == nullptr && hasReported(state_, state_.nodeIdOf(owner))) dismissed_.push_back(owner);
  copies_.remove(dismissed_, order_);
}

// --- Merging ---

// Returns the owner that has the least to copy, among those that can merge. Hooks prefer the target of a
// planned move, because the first node of a new cluster would otherwise need space for all data.
MemberId Gathering::merger() const {
  const Handoff* handoff = state_.findHandoff(record_.newest.partition);
  const OwnerChange* move = state_.pendingMoves.find(BigEndianKey(record_.newest.partition));
  const MemberId planned = handoff != nullptr ? handoff->target.front()
                           : move != nullptr  ? move->owners.front()
                                              : MemberId();
  const auto rank = [&](const Offer& offer) {
    const bool isSteady =
        hooks_ && canMerge(state_, offer.member) && !state_.findNode(offer.member)->heldBack;
    return std::tuple(offer.role != MergeRole::Spare && canMerge(state_, offer.member), isSteady,
                      isSteady && offer.member == planned, offer.role == MergeRole::Base, offer.epoch);
  };
  const auto best = std::ranges::max_element(record_.offers, {}, rank);
  return best != record_.offers.end() && std::get<0>(rank(*best)) ? best->member : MemberId();
}

void Gathering::merge() {
  const Owners all = sources();
  if (all.empty() || (!record_.givenUp && !has(MergeRole::Base))) {
    record_.phase = Phase::Settled;  // Only the operator can resolve this.
    record_.newest = {record_.newest.partition, {}, {}};
    record_.givenUp = false;
    return copies_.orderMerge({}, order_);
  }
  const auto reported = [this](MemberId member) { return hasReported(state_, state_.nodeIdOf(member)); };
  if ((all.size() == 1 || !has(MergeRole::Extra)) && std::ranges::all_of(all, reported)) return finish(all);
  const auto responds = [this](MemberId member) { return applicationResponds(state_, member); };
  if (!std::ranges::all_of(all, responds)) return copies_.orderMerge({}, order_);
  if (copies_.filling().empty() || !canMerge(state_, copies_.filling().front().member))
    copies_.orderMerge(merger(), order_);
}

void Gathering::finish(const Owners& whole) {
  for (const MemberId source : sources()) forgetLeftBehind(source);
  copies_.trustOnly(whole, order_);
  if (hooks_) copies_.orderMerge({}, order_);  // CopyChanges orders only the copies that are needed.
  if (record_.givenUp) copies_.admitLoss();
  record_ = {record_.newest};
}

void Gathering::settle() {
  std::erase_if(record_.offers, [this](const Offer& offer) { return !copies_.owns(offer.member); });
  admitDeferred();
  if (!copies_.whole().empty()) {
    const auto isSpareAndWhole = [this](const Offer& o) {
      return o.role == MergeRole::Spare && copies_.isWhole(o.member);
    };
    std::erase_if(record_.offers, isSpareAndWhole);
    // The merge was reported as done.
    if (record_.phase == Phase::Merging) return finish(Owners(copies_.whole()));
    if (!has(MergeRole::Extra)) {
      if (isServed()) record_.offers.clear();
      return;
    }
    const Owners whole = copies_.trustNobody();
    for (const MemberId member : whole)
      if (find(member) == nullptr || whole.size() == 1) put({member, MergeRole::Base});
    record_.phase = Phase::Merging;
  }
  if (isOpen()) classifyOffers();
  if (record_.phase == Phase::Merging) merge();
}

// --- Giving up ---

// Returns the owner that is known to lack the fewest writes, for the case that nobody can merge.
MemberId Gathering::chooseSuccessor() const {
  const auto works = [this](MemberId member) { return storeWorks(state_, member); };
  if (const MemberId best = copies_.bestSuccessor(works)) return best;
  const auto rank = [&](MemberId owner) {
    const auto offer = std::ranges::find(record_.offers, owner, &Offer::member);
    const Offer known = offer != record_.offers.end() ? *offer : Offer{};
    return std::tuple(works(owner), applicationResponds(state_, owner), known.role == MergeRole::Base,
                      wasWhole(owner), known.epoch, known.member == owner);
  };
  const auto best = std::ranges::max_element(copies_.owners(), {}, rank);
  return best != copies_.owners().end() && works(*best) ? *best : MemberId();
}

bool Gathering::giveUp() {
  recallLeftBehind();
  const MemberId best = chooseSuccessor();
  Owners sources = copies_.owners();
  std::erase_if(sources, [this](MemberId owner) { return !applicationResponds(state_, owner); });
  const auto offered = [this](MemberId owner) { return find(owner) != nullptr; };
  const auto merges = [this](MemberId owner) { return canMerge(state_, owner); };
  const bool isScattered =
      hooks_ || std::ranges::any_of(sources, offered) ||
      !copies_.bestSuccessor([this](MemberId owner) { return storeWorks(state_, owner); });
  const bool isMerged = isScattered && sources.size() > 1 && std::ranges::any_of(sources, merges);
  if (!isMerged && !best) return false;
  // After a restore, nothing shows that the servers have copy hooks until the first of those has started.
  const bool mayHaveHooks =
      state_.level >= kServerGuardsLevel && !followed(state_).empty() && sources.empty();
  if (hooks_ || mayHaveHooks) {
    Owners former = sources;
    std::erase_if(former, [this](MemberId owner) { return !wasWhole(owner); });
    copies_.listFirst(former);
    deferAllBut(isMerged ? sources : Owners{best});
  }
  record_ = {{record_.newest.partition, {}, {}}};
  if (!isMerged) {
    copies_.promote(best, order_);
    return true;
  }
  copies_.trustNobody();
  for (const MemberId source : sources)
    put({source, source == best ? MergeRole::Base : MergeRole::Extra});  // rule MergeBeforePromote
  record_.phase = Phase::Merging;
  record_.givenUp = true;
  return true;
}

}  // namespace clusterkit
