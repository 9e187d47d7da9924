// How one command changes who has the data of partitions, with `handoff = safe`. Internal to apply.
#pragma once

#include <map>

#include "cluster/apply/apply_gathering.hpp"
#include "cluster/apply/apply_step.hpp"
#include "cluster/model/partition_copies.hpp"

namespace clusterkit {

// What happens is told to each partition concerned; commit() draws the conclusions for all of them at once: states,
// primaries, hand-overs that end with it, epochs, events. Each of these partitions gets a new epoch, whatever changed.
class CopyChanges {
 public:
  CopyChanges(ApplyStep& step, ChangeReason reason) : step_(step), reason_(reason) {}

  PartitionCopies& of(PartitionId partition) { return changeOf(partition).copies; }
  Gathering& gatheringOf(PartitionId partition) { return changeOf(partition).gathering; }
  void prefer(PartitionId partition, MemberId primary) { changeOf(partition).preferred = primary; }
  void reported(PartitionId partition, MemberId member) { changeOf(partition).ready = member; }
  // The partition goes on without the writes that only missing owners have. False: it has a primary, or nobody could
  // become it.
  bool giveUp(PartitionId partition) { return giveUp(changeOf(partition)); }
  // The node of a member that is in no map any more.
  void name(MemberId member, NodeId id) { gone_ = {member, std::move(id)}; }
  void commit();

 private:
  struct Change {
    Change(const ApplyStep& step, PartitionId partition);
    Change(const Change&) = delete;
    Change& operator=(const Change&) = delete;

    PartitionCopies copies;
    Gathering gathering;  // of `copies`
    MemberId oldPrimary;
    MemberId preferred = {};
    MemberId ready = {};  // has reported its copy whole
    Owners released = {};
  };

  Change& changeOf(PartitionId partition) {
    return changes_.try_emplace(partition, step_, partition).first->second;
  }
  bool isUp(MemberId member) const { return storeWorks(step_.state, member); }
  bool giveUp(Change& change);
  bool givesUpByItself(const Change& change) const;
  void settle(PartitionId partition, Change& change);
  void withdrawOrdersOfHeldNodes(PartitionCopies& copies) const;
  void endHandoff(PartitionId partition, Change& change);
  void save(PartitionId partition, const Change& change);
  void tell(PartitionId partition, const Change& change);
  NodeId idOf(MemberId member) const;

  ApplyStep& step_;
  ChangeReason reason_;
  std::map<PartitionId, Change> changes_;
  std::pair<MemberId, NodeId> gone_;
};

// --- What happens to the copies of a node ---

void nodeWentAway(ApplyStep& step, MemberId member, const std::vector<OwnerChange>& promotions);
void nodeCameBack(ApplyStep& step, MemberId member);
void nodeIsReadmitted(ApplyStep& step, MemberId member);
void nodeIsGone(ApplyStep& step, MemberId member, const NodeId& id);
// Each names the primary that it would like; who is not whole or not up becomes none.
void makePrimaries(ApplyStep& step, const std::vector<OwnerChange>& changes);

// --- Moves ---

Outcome reportCopy(ApplyStep& step, const ReportPartitionReady& report);

void runSafeMoves(ApplyStep& step, const std::vector<OwnerChange>& moves);

// --- Stores (apply_stores.cpp), where tracksStores() ---

// The cluster begins to track them: their records, and which partitions are unwritten.
void beginToTrackStores(ApplyStep& step);
// A node has a new data folder under this member id. The store beside it may still have all its data.
void storeChangesMember(ApplyStep& step, MemberId old, const NodeSpec& node);
// Before a node is removed for good.
void storeIsRemoved(ApplyStep& step, const NodeRecord& node);
// A node has joined under an id that had departed.
void storeMayReturn(ApplyStep& step, const NodeSpec& node, const std::vector<PartitionId>& owned);
// At a recovery: nobody is known to be whole, and all stores are awaited. `survivor`: the only node that will stay, or 0.
void doubtAllStores(ApplyStep& step, ClusterId before, MemberId survivor);
// Every node whose store has not reported may have adopted data.
void awaitAdoptedStores(ApplyStep& step);
// The store counts only where it is the last whole owner.
void storeFailed(ApplyStep& step, MemberId member, const StoreRecord& store);

}  // namespace clusterkit
