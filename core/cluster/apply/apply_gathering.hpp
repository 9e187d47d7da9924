// How one partition gets a whole owner again from what stores offer: after a restore, a recovery, an adoption, or when
// the operator gives up waiting. Internal to apply.
//
// A store marks a partition before it takes a write or is copied from in a new epoch. So when all owners of the newest
// mark, whole and filling, have their data and know no newer one, no write was answered without its whole ones.
#pragma once

#include <optional>

#include "cluster/model/gathering.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

class Gathering {
 public:
  // `copies` are those of the partition. New orders to copy get the number `order`.
  Gathering(const ClusterState& state, PartitionId partition, PartitionCopies& copies, LogIndex order);

  bool isOpen() const { return record_.phase == Phase::Open; }
  bool isWitness(std::string_view node) const;  // of the newest mark
  // The cluster knows the time of this mark: its whole owners have had every write that was answered then.
  bool isCovered(const PartitionMark& mark) const;
  bool isServed() const;  // a whole owner can serve
  Owners sources() const { return mergeSources(record_); }
  // Owners that have turned out to have nothing, and are none any more.
  const Owners& dismissed() const { return dismissed_; }
  // Nothing when there is nothing to remember.
  std::optional<GatheringRecord> record() const;

  // --- What happens ---

  // The state is a copy, and the cluster went on without it: its owners are only the newest mark that is known.
  void reopen(ClusterId before, Epoch epoch);
  // Stores of another cluster will offer their data. What the whole owners have counts, too.
  void awaitAdopted();
  // The member's store has started. `mark`: null when it has none for the partition.
  void started(MemberId member, StoredData data, const PartitionMark* mark);
  // It has data that the whole owners may lack.
  void offerExtra(MemberId member, const PartitionMark& mark);
  // It has no marks at all, and says that it has lost nothing.
  void offerUnmarked(MemberId member);
  void replace(MemberId old, MemberId member);
  // The partition goes on with what the owners have that are up. False: there is none.
  bool giveUp();

  // Draws the conclusions, before PartitionCopies::settle().
  void settle();

 private:
  using Phase = GatheringRecord::Phase;
  using Worth = Offer::Worth;

  Offer* find(MemberId member);
  bool has(Worth worth) const;
  void put(const Offer& offer);
  bool wasWhole(MemberId member) const;  // by the newest mark
  bool isIntact(const Offer& offer) const;
  void judge();
  void merge();
  MemberId merger() const;
  MemberId heir() const;
  void finish(const Owners& whole);

  const ClusterState& state_;
  PartitionCopies& copies_;
  const LogIndex order_;
  GatheringRecord record_;
  Owners dismissed_;
};

}  // namespace clusterkit
