// How a partition gets an in-sync owner again from the data that stores offer: after a restore, a recovery or
// an adoption, or when the operator gives up waiting. Only apply uses this header.
//
// In each new epoch, a store writes a mark before it accepts a write or serves a copy. So if all owners in
// the newest mark, in sync or catching up, have their data and know no newer mark, then the mark's in-sync
// owners have every acknowledged write. The owners in the newest mark are called its witnesses.
//
// Each store with data makes an offer, which gets a role. A Base has every write that the cluster can vouch
// for, an Extra may have further acknowledged writes, and a Spare adds nothing. The bases and extras are the
// sources of a merge. While the phase is Open, stores report their data. While it is Merging, one source
// copies from the others. Settled means only that no gathering runs: the partition may still be offline.
//
// A store, which some names call the application, "has reported" once it has said which data it has, and
// "responds" while it can be read (cluster/model/stores.hpp). The rules that comments name are in
// clients/cpp/sharding/protocol.md and, for copy hooks, in
// core/application/README.md.
#pragma once

#include <optional>

#include "cluster/model/gathering.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

// From this feature level on, a promotion after a restore that precedes the start of the copy hooks merges
// all owners, whenever `follow` is set and whichever hook starts first.
inline constexpr FeatureLevel kEarlyPromotionLevel = 8;

// Gathering is a working copy of one partition's GatheringRecord during one command. Tell it what has
// happened, call settle(), and store record().
class Gathering {
 public:
  // `copies` belongs to `partition`, and is changed by this object. It and `state` must outlive this object.
  // New orders to copy get the index `order`. `hooks` is the result of usesHooks().
  Gathering(const ClusterState& state, PartitionId partition, PartitionCopies& copies, LogIndex order,
            bool hooks = false);

  bool isOpen() const { return record_.phase == Phase::Open; }
  // Returns whether the newest mark names `node` as an owner.
  bool isWitness(std::string_view node) const;
  // Returns whether the cluster knows the epoch of `mark`, so that its in-sync owners have had every write
  // that was acknowledged then.
  bool isCovered(const PartitionMark& mark) const;
  // Returns whether an in-sync owner can serve.
  bool isServed() const;
  Owners sources() const { return mergeSources(record_); }
  // Returns the owners that were removed because they turned out to have no data.
  const Owners& dismissed() const { return dismissed_; }
  // Returns the record to store, or nullopt if there is nothing to remember.
  std::optional<GatheringRecord> record() const;

  // --- Events ---

  // Opens the gathering after a restore. The cluster `before` continued after the backup, so the owners in
  // the backup are only the newest known mark.
  void reopen(ClusterId before, Epoch epoch);
  // Opens the gathering for the stores of an adopted cluster. The data of the current in-sync owners counts
  // too.
  void awaitAdopted();
  // Records that the member's store has started. `mark` is null if it has none for the partition.
  void started(MemberId member, StoredData data, const PartitionMark* mark);
  // Records that the member has data that the in-sync owners may lack.
  void offerExtra(MemberId member, const PartitionMark& mark);
  // Records that the member's store keeps no marks at all, and reports that it has lost nothing.
  void offerUnmarked(MemberId member);
  void replace(MemberId old, MemberId member);

  // --- Decisions (gathering_decisions.cpp) ---

  // Advances the gathering as far as the offers allow. Call it before PartitionCopies::settle().
  void settle();
  // Lets the partition continue with the data of the owners that are up, and accepts the loss of the writes
  // that only the others have. Returns false if no owner can take over.
  bool giveUp();

  // --- Copy hooks (copy_hooks/hook_merges.cpp) ---

  bool isMerging() const { return record_.phase == Phase::Merging; }
  bool isDeferred(MemberId member) const;
  // Takes the partition offline until one owner has merged the data of the others. The merge waits for the
  // in-sync owners and for `awaited`, and defers other owners that do not respond. If no owner is in sync, a
  // running merge starts again, and otherwise the partition keeps waiting.
  void mergeOwners(MemberId awaited = {});
  // Records that an in-sync owner has copied all that these servers have.
  void copiedFrom(const Owners& sources);
  // Records that an owner is released. It keeps data that only it may have.
  void released(MemberId member);
  // Stops the drops that are still due, because the owners may have lost the data.
  void keepAtFormerOwners();
  // These add a server to GatheringRecord::leftBehind, and remove it.
  void leaveBehind(MemberId member);
  void forgetLeftBehind(MemberId member) { std::erase(leftBehind_, member); }
  // Returns whether giveUp() would choose an empty server, although the node of one that may have the data is
  // up.
  bool awaitsFullServer() const;

 private:
  using Phase = GatheringRecord::Phase;
  using MergeRole = Offer::MergeRole;

  // Evidence is what the offers of an open gathering show.
  struct Evidence {
    // This is the newest epoch in the marks of the intact in-sync owners, if there are any.
    std::optional<Epoch> baseEpoch;
    bool hasInSyncCopy = false;  // There is such an owner, and all witnesses have reported.
    bool isProven = false;       // All witnesses are also intact, so no newer mark can exist.
    bool hasOwnWrites = false;   // This cluster had accepted writes before it adopted the stores of another.
  };

  Offer* find(MemberId member);
  bool has(MergeRole role) const;
  // Records an offer, and makes its store an owner.
  void put(const Offer& offer);
  // Returns the mark that covers no data, so that every mark which the cluster does not know leads to a
  // merge.
  PartitionMark noMark() const { return {record_.newest.partition, {}, {}}; }
  // Returns whether the newest mark names the member as in sync.
  bool wasWhole(MemberId member) const;
  // Returns whether the offer is from a witness that still has every write that it accepted.
  bool isIntact(const Offer& offer) const;

  Evidence weighOffers() const;
  MergeRole roleOf(const Offer& offer, const Evidence& evidence) const;
  void classifyOffers();
  void dismissEmptyOwners();
  MemberId moveTarget() const;
  MemberId chooseMerger() const;
  void advanceMerge();
  void finishMerge(const Owners& whole);
  void beginLateMerge();
  MemberId chooseSuccessor() const;
  bool mergesBeforePromotion(const Owners& readable) const;

  // Defers all owners with a store, except `merged`. See GatheringRecord::deferred.
  void deferAllBut(const Owners& merged);
  // Adds the deferred owners that respond again to a merge.
  void admitDeferred();
  // Returns whether copy hooks are in use, and no owner that has been in sync has a working server.
  bool hasOnlyEmptySuccessors() const;
  // Makes the servers on which data was left behind owners again, if only empty servers could take over.
  void recallLeftBehind();
  Owners stillLeftBehind() const;

  const ClusterState& state_;
  PartitionCopies& copies_;
  const LogIndex order_;
  const bool hooks_;  // The stores are unmodified servers, whose data is copied by hooks.
  GatheringRecord record_;
  Owners deferred_, kept_, leftBehind_;  // These outlive a merge, which resets `record_`.
  Owners dismissed_, copied_;
};

}  // namespace clusterkit
