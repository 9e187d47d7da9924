// Decides whose data a partition continues with. A gathering has three steps: judge the offers, merge those
// that count, and trust the result. If the operator gives up waiting, giveUp() replaces the first step. The
// rules are in clients/cpp/sharding/protocol.md.
#include <algorithm>
#include <compare>

#include "cluster/apply/apply_gathering.hpp"

namespace clusterkit {
namespace {

// After a restore, nothing shows that the servers have copy hooks until the first of those has started. They
// start only while a service is followed, and the operator may set `follow` after the promotion.
bool mayHaveHooks(const ClusterState& state, const Owners& owners) {
  const auto isAwaited = [&state](MemberId owner) {
    const StoreRecord* application = state.findStore(owner);
    return application != nullptr && application->state == StoreState::Awaited;
  };
  return (state.level >= kServerGuardsLevel && !followed(state).empty()) ||
         (state.level >= kEarlyPromotionLevel && std::ranges::any_of(owners, isAwaited));
}

// A store that implements only the minimal protocol has no `run`, and cannot read several sources.
bool canMerge(const ClusterState& state, MemberId member) {
  const StoreRecord* application = state.findStore(member);
  return state.isLiveMember(member) && application != nullptr && application->state == StoreState::Running &&
         (application->run != 0 || application->byHooks);
}

// MergerRank orders the candidates for running a merge. The fields are compared from top to bottom, and the
// highest rank wins. The merger reads all sources, so the choice affects the cost, but not which data
// survives.
struct MergerRank {
  bool isEligible = false;  // The owner is a source of the merge, and can merge.
  // These two apply only to copy hooks. A hook may run for hours, so a node that keeps failing should not run
  // it. If the data is to move anyway, it is merged at its destination: the first node of a new cluster would
  // otherwise need space for all data.
  bool isSteady = false, isMoveTarget = false;
  // The owner with the base data, or else with the newest mark, has the least to copy.
  bool hasBaseData = false;
  Epoch markEpoch = {};

  auto operator<=>(const MergerRank&) const = default;
};

// SuccessorRank orders the owners by the evidence that they have recent data. The fields are compared from
// top to bottom, and the highest rank wins.
struct SuccessorRank {
  // An owner that can serve beats one with newer data, because the operator has chosen to stop waiting.
  bool storeWorks = false;
  // A store that has not started yet has not shown any data.
  bool hasStarted = false;
  // The cluster's own judgment of an offer is better evidence than a mark.
  bool hasBaseData = false;
  // An owner that was catching up may have a newer mark than an in-sync one, but only part of the data.
  bool wasInSync = false;
  Epoch markEpoch = {};
  // Data without a mark is better than no data.
  bool hasOffered = false;

  auto operator<=>(const SuccessorRank&) const = default;
};

}  // namespace

// --- Judging the offers ---

bool Gathering::isIntact(const Offer& offer) const {
  return offer.complete && offer.cluster == record_.newest.cluster &&
         isWitness(state_.nodeIdOf(offer.member));
}

// rule WaitForOwnersOfNewestMark: if the partition had continued in a later epoch, one of the witnesses would
// have a newer mark. A witness that has lost its data may have lost that mark too, so it proves nothing.
Gathering::Evidence Gathering::weighOffers() const {
  const std::vector<NodeId> witnesses = record_.newest.witnesses();
  const auto reported = [this](const NodeId& node) { return hasReported(state_, node); };
  Evidence evidence;
  std::size_t intact = 0;
  for (const Offer& offer : record_.offers) {
    if (!isIntact(offer)) continue;
    ++intact;
    if (wasWhole(offer.member))
      evidence.baseEpoch = std::max(evidence.baseEpoch.value_or(Epoch()), offer.epoch);
  }
  evidence.hasInSyncCopy = evidence.baseEpoch && std::ranges::all_of(witnesses, reported);
  evidence.isProven = evidence.hasInSyncCopy && intact == witnesses.size();
  evidence.hasOwnWrites = has(MergeRole::Base);
  return evidence;
}

// Says whether an offer's data is trusted (Base), must be merged (Extra), or adds nothing (Spare).
Offer::MergeRole Gathering::roleOf(const Offer& offer, const Evidence& evidence) const {
  // At an adoption, this cluster's own copy is the base, and it has none of the adopted writes.
  if (evidence.hasOwnWrites) return MergeRole::Extra;
  // rule MergeUnknownMarks: the newest mark says nothing about the writes of another cluster or generation. A
  // store without marks may have any writes, unless the in-sync owners are proven to have them all.
  const bool hasMark = static_cast<bool>(offer.cluster);
  const bool isAccountedFor = hasMark ? offer.cluster == record_.newest.cluster : evidence.isProven;
  if (!isAccountedFor) return MergeRole::Extra;
  // An in-sync owner with an older mark than another has accepted no write since, so it is not trusted.
  const bool isBase = isIntact(offer) && wasWhole(offer.member) && offer.epoch == evidence.baseEpoch;
  return isBase ? MergeRole::Base : MergeRole::Spare;
}

// Ends the phase Open as soon as the offers are known to contain every acknowledged write, and otherwise
// leaves the partition offline. Without a proof, any store may have a newer mark, so all stores must report
// first (rule WaitForOwnersOfNewestMark). Without a copy to build on, only giveUp() ends the wait.
void Gathering::classifyOffers() {
  const Evidence evidence = weighOffers();
  const bool hasBase = evidence.hasInSyncCopy || evidence.hasOwnWrites;
  const bool mayContinue = evidence.isProven || (hasBase && awaitedApplications(state_).empty());
  if (!mayContinue) return;
  for (Offer& offer : record_.offers)
    if (offer.role != MergeRole::Base) offer.role = roleOf(offer, evidence);
  // The merge may lack writes of the newest mark, so a store that brings such data later must be merged too.
  if (!evidence.hasInSyncCopy) record_.newest = noMark();
  record_.phase = Phase::Merging;
  dismissEmptyOwners();
}

// Removes the owners whose stores have reported and have no data of the partition. They stay during a
// handoff, because the handoff decides who stays.
void Gathering::dismissEmptyOwners() {
  if (state_.findHandoff(record_.newest.partition) != nullptr) return;
  for (const MemberId owner : copies_.owners())
    if (find(owner) == nullptr && hasReported(state_, state_.nodeIdOf(owner))) dismissed_.push_back(owner);
  copies_.remove(dismissed_, order_);
}

// --- Merging ---

// Returns the primary that a running or planned move gives the partition, or 0.
MemberId Gathering::moveTarget() const {
  if (const Handoff* handoff = state_.findHandoff(record_.newest.partition)) return handoff->target.front();
  const OwnerChange* move = state_.pendingMoves.find(BigEndianKey(record_.newest.partition));
  return move != nullptr ? move->owners.front() : MemberId();
}

// Returns the owner that is to copy from all other sources, or 0 if no source can merge.
MemberId Gathering::chooseMerger() const {
  const MemberId target = moveTarget();
  const auto rank = [&](const Offer& offer) {
    const bool merges = canMerge(state_, offer.member);
    const bool isSteady = hooks_ && merges && !state_.findNode(offer.member)->heldBack;
    return MergerRank{.isEligible = merges && offer.role != MergeRole::Spare,
                      .isSteady = isSteady,
                      .isMoveTarget = isSteady && offer.member == target,
                      .hasBaseData = offer.role == MergeRole::Base,
                      .markEpoch = offer.epoch};
  };
  const auto best = std::ranges::max_element(record_.offers, {}, rank);
  return best != record_.offers.end() && rank(*best).isEligible ? best->member : MemberId();
}

// Takes the next step of a merge while no owner is in sync: abandons it, finishes it without a copy, pauses
// it, or orders one owner to read all sources (protocol.md, "To merge").
void Gathering::advanceMerge() {
  const Owners all = sources();
  // Without a base, the result might lack acknowledged writes, and only the operator may accept that. The
  // partition stays offline, and the offers stay for giveUp().
  const bool lacksBase = !has(MergeRole::Base) && !record_.givenUp;
  if (all.empty() || lacksBase) {
    record_.phase = Phase::Settled;
    record_.newest = noMark();
    record_.givenUp = false;  // The operator accepted a loss only for this merge.
    return copies_.orderMerge({}, order_);
  }
  // Each base has all the writes, so bases need not copy from each other. Nobody reads them then, so they may
  // be down. But each must have said which data it has, which is not so after the loss of its node's
  // directory.
  const bool needsNoCopy = all.size() == 1 || !has(MergeRole::Extra);
  const auto reported = [this](MemberId member) { return hasReported(state_, state_.nodeIdOf(member)); };
  if (needsNoCopy && std::ranges::all_of(all, reported)) return finishMerge(all);
  // Any source may be the only one with some write, so the order is withdrawn until all can be read.
  const auto responds = [this](MemberId member) { return applicationResponds(state_, member); };
  if (!std::ranges::all_of(all, responds)) return copies_.orderMerge({}, order_);
  // A new order would make a running merge start again.
  const bool isRunning = !copies_.filling().empty() && canMerge(state_, copies_.filling().front().member);
  if (!isRunning) copies_.orderMerge(chooseMerger(), order_);
}

// Makes exactly `whole` in sync, and forgets the offers. `whole` must have the data of all sources.
void Gathering::finishMerge(const Owners& whole) {
  for (const MemberId source : sources()) forgetLeftBehind(source);
  copies_.trustOnly(whole, order_);
  if (hooks_) copies_.orderMerge({}, order_);  // CopyChanges orders only the copies that are needed.
  if (record_.givenUp) copies_.admitLoss();
  record_ = {record_.newest};
}

// rule MergeUnknownMarks: a store has writes that the in-sync owners may lack, so the partition goes offline
// until they are merged. The in-sync owners become the base. One that has itself offered the extra data keeps
// that role, so that the others get the data, unless no other owner could be the base.
void Gathering::beginLateMerge() {
  const Owners whole = copies_.trustNobody();
  for (const MemberId member : whole)
    if (find(member) == nullptr || whole.size() == 1) put({member, MergeRole::Base});
  record_.phase = Phase::Merging;
}

// While an owner is in sync, the gathering ends, unless an extra offer shows that this owner may lack writes.
// Late owners are admitted first, because they make such offers. While nobody is in sync, the offers are
// judged and then merged, if possible in one call.
void Gathering::settle() {
  std::erase_if(record_.offers, [this](const Offer& offer) { return !copies_.owns(offer.member); });
  admitDeferred();
  if (!copies_.whole().empty()) {
    const auto hasCaughtUp = [this](const Offer& offer) {
      return offer.role == MergeRole::Spare && copies_.isWhole(offer.member);
    };
    std::erase_if(record_.offers, hasCaughtUp);
    // During a merge, only the merger's report makes an owner in sync (rule WholeOnlyByReport).
    if (isMerging()) return finishMerge(Owners(copies_.whole()));
    if (!has(MergeRole::Extra)) {
      // While the in-sync owners cannot serve, giveUp() may still need the spare offers.
      if (isServed()) record_.offers.clear();
      return;
    }
    beginLateMerge();
  }
  if (isOpen()) classifyOffers();
  if (isMerging()) advanceMerge();
}

// --- Giving up (docs/reference/failover.md, "Promotion") ---

// Returns the owner with a working store that probably lacks the fewest writes, or 0 if no store works. What
// the cluster itself has recorded about the owners comes first. The offers decide only if that names nobody,
// as after a restore.
MemberId Gathering::chooseSuccessor() const {
  const auto works = [this](MemberId member) { return storeWorks(state_, member); };
  if (const MemberId best = copies_.bestSuccessor(works)) return best;
  const auto rank = [&](MemberId owner) {
    const auto found = std::ranges::find(record_.offers, owner, &Offer::member);
    const bool hasOffered = found != record_.offers.end();
    return SuccessorRank{.storeWorks = works(owner),
                         .hasStarted = applicationResponds(state_, owner),
                         .hasBaseData = hasOffered && found->role == MergeRole::Base,
                         .wasInSync = wasWhole(owner),
                         .markEpoch = hasOffered ? found->epoch : Epoch(),
                         .hasOffered = hasOffered};
  };
  const auto best = std::ranges::max_element(copies_.owners(), {}, rank);
  return best != copies_.owners().end() && works(*best) ? *best : MemberId();
}

// Returns whether a promotion merges the `readable` owners instead of choosing one (rule MergeBeforePromote).
// It does if a merge is possible, and no single owner is known to have the best data.
bool Gathering::mergesBeforePromotion(const Owners& readable) const {
  const auto offered = [this](MemberId owner) {
    return std::ranges::count(record_.offers, owner, &Offer::member) > 0;
  };
  const auto works = [this](MemberId owner) { return storeWorks(state_, owner); };
  const auto merges = [this](MemberId owner) { return canMerge(state_, owner); };
  const bool hasOffers = std::ranges::any_of(readable, offered);
  const bool knowsBestOwner = static_cast<bool>(copies_.bestSuccessor(works));
  // Servers with copy hooks have no marks, so any of them may have writes that the others lack.
  const bool mayBeScattered = hooks_ || hasOffers || !knowsBestOwner;
  const bool isPossible = readable.size() > 1 && std::ranges::any_of(readable, merges);
  return mayBeScattered && isPossible;
}

bool Gathering::giveUp() {
  recallLeftBehind();
  const MemberId best = chooseSuccessor();
  Owners readable = copies_.owners();
  std::erase_if(readable, [this](MemberId owner) { return !applicationResponds(state_, owner); });
  const bool merges = mergesBeforePromotion(readable);
  if (!merges && !best) return false;

  // A server with copy hooks cannot offer its data when it returns, so the owners that the partition
  // continues without are remembered (rule MergeLateOwners in core/application/README.md).
  if (hooks_ || (readable.empty() && mayHaveHooks(state_, copies_.owners()))) {
    Owners formerlyInSync = readable;
    std::erase_if(formerlyInSync, [this](MemberId owner) { return !wasWhole(owner); });
    copies_.listFirst(formerlyInSync);  // The order of the owners is the preference for the primary.
    deferAllBut(merges ? readable : Owners{best});
  }

  // The result may lack writes of the newest mark, so a store that brings such data later is merged then.
  record_ = {noMark()};
  if (!merges) {
    copies_.promote(best, order_);
    return true;
  }
  copies_.trustNobody();
  for (const MemberId source : readable)
    put({source, source == best ? MergeRole::Base : MergeRole::Extra});  // rule MergeBeforePromote
  record_.phase = Phase::Merging;
  record_.givenUp = true;
  return true;
}

}  // namespace clusterkit
