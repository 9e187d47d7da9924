// How one command changes the copies of partitions, with `handoff = safe`. Only apply uses this header. The
// rules that comments name are in clients/cpp/sharding/protocol.md and core/application/README.md.
//
// An owner's data is in its store, which some names call the application. A store is either a program that
// reports for itself, or an unmodified server whose data is copied by hooks. The first kind writes a mark
// beside each partition, with the last epoch in which it acted. apply_gathering.hpp says what the cluster
// concludes from marks.
#pragma once

#include <map>
#include <optional>

#include "cluster/apply/apply_gathering.hpp"
#include "cluster/apply/apply_step.hpp"
#include "cluster/model/partition_copies.hpp"

namespace clusterkit {

// CopyChanges collects what one command does to the copies of partitions. commit() then derives, for all of
// them at once, the owners' statuses, the primaries, the handoffs that finish, the epochs and the events.
// Every partition that was touched gets a new epoch, whatever changed. `step` must outlive this object.
class CopyChanges {
 public:
  CopyChanges(ApplyStep& step, ChangeReason reason) : step_(step), reason_(reason) {}

  // These return a partition's working copies, and mark the partition as touched.
  PartitionCopies& of(PartitionId partition) { return changeOf(partition).copies; }
  Gathering& gatheringOf(PartitionId partition) { return changeOf(partition).gathering; }
  // Makes `primary` the primary at commit(), if it is in sync and up.
  void prefer(PartitionId partition, MemberId primary) { changeOf(partition).preferred = primary; }
  // Makes commit() emit partition_ready for `member`.
  void reported(PartitionId partition, MemberId member) { changeOf(partition).ready = member; }
  // Lets the partition continue without the writes that only missing owners have. Returns false if it has a
  // primary, or if no owner could become one.
  bool giveUp(PartitionId partition) { return giveUp(changeOf(partition)); }
  // Makes commit() leave failed owners in sync, as outgoing ones. A later command takes that status away.
  void keepOutgoing() { keepsOutgoing_ = true; }
  // Supplies the node id that events use for a member that is no longer in the state.
  void name(MemberId member, NodeId id) { gone_ = {member, std::move(id)}; }
  // Writes all changes to the state, and emits their events. Without this call nothing changes.
  void commit();

  // --- Copy hooks (copy_hooks/hook_moves.cpp) ---

  // Returns usesHooks(), which is evaluated at the first use.
  bool byHooks();
  // Chooses the source of a move that is about to begin, and withdraws the orders of the owners that it
  // releases.
  void prepareHookMove(PartitionId partition, const Owners& target);
  // Releases the targets of an abandoned handoff while the partition has more owners than it needs.
  void undoMove(const Handoff& handoff);

 private:
  struct Change {
    Change(const ApplyStep& step, PartitionId partition, bool hooks);
    Change(const Change&) = delete;
    Change& operator=(const Change&) = delete;

    PartitionCopies copies;
    Gathering gathering;  // It refers to `copies`.
    MemberId oldPrimary;
    MemberId oldSource;  // Copy hooks read from this owner before the command.
    Owners oldSources;   // These were the hookSources().
    MemberId preferred = {};
    MemberId ready = {};  // This member has reported that its copy is complete.
    Owners released = {};
  };

  Change& changeOf(PartitionId partition) {
    return changes_.try_emplace(partition, step_, partition, byHooks()).first->second;
  }
  bool isUp(MemberId member) const { return storeWorks(step_.state, member); }
  bool giveUp(Change& change);
  bool givesUpByItself(const Change& change) const;
  void settle(PartitionId partition, Change& change);
  void settleInSyncOwners(Change& change);
  // Takes the in-sync status from failed owners, if another in-sync owner is known to work.
  void shrink(PartitionCopies& copies) const;
  void withdrawOrdersOfHeldNodes(PartitionCopies& copies) const;
  void renewOrdersOfHooks(PartitionCopies& copies) const;
  void endHandoff(PartitionId partition, Change& change);
  // Removes owners. Their stores then drop the partition, unless Gathering::released() withholds that.
  void release(Change& change, const Owners& members);
  void releaseSurplus(PartitionId partition, Change& change);
  void orderNeededCopies(PartitionId partition, PartitionCopies& copies) const;
  void save(PartitionId partition, const Change& change);
  void recordRollback(PartitionId partition, const Change& change);
  void emitEvents(PartitionId partition, const Change& change);
  NodeId idOf(MemberId member) const;

  ApplyStep& step_;
  ChangeReason reason_;
  std::map<PartitionId, Change> changes_;
  std::pair<MemberId, NodeId> gone_;
  std::optional<bool> byHooks_;
  bool keepsOutgoing_ = false;
};

// --- Changes of a node's status ---

// Records that a node is down. The first owner of each of `promotions` is the preferred new primary.
void nodeWentDown(ApplyStep& step, MemberId member, const std::vector<OwnerChange>& promotions);
void nodeCameBack(ApplyStep& step, MemberId member);
// Orders a node that was held back to copy the partitions whose writes it does not receive.
void nodeIsReadmitted(ApplyStep& step, MemberId member);
// Takes a removed node out of the owners of all partitions.
void nodeWasRemoved(ApplyStep& step, MemberId member, const NodeId& id);
// Makes the first owner of each promotion the primary. An owner that is not in sync or not up is skipped.
void makePrimaries(ApplyStep& step, const std::vector<OwnerChange>& promotions);

// --- Moves ---

// Marks the reporting owner as in sync. Refuses with NotWaiting unless the report names its current order to
// copy.
Outcome reportCopy(ApplyStep& step, const ReportPartitionReady& report);
// Does the same for a batch, and returns how many of its copies were awaited.
std::size_t reportCopies(ApplyStep& step, const ReportPartitionsReady& report);

// Starts a handoff for each move, in which the new owners copy the partition.
void runSafeMoves(ApplyStep& step, const std::vector<OwnerChange>& moves);

// Ends the moves of handoffs that abandon() has dropped, if copy hooks make them. Running copies continue,
// unless `undoes` is true. It completes a rebalance of which nothing is left.
void abandonHookMoves(ApplyStep& step, const std::vector<Handoff>& handoffs, bool undoes);

// --- Servers with copy hooks (copy_hooks/hook_servers.cpp) ---

// Returns the members whose servers a copy hook can read now.
Owners readableServers(const ClusterState& state);
// Returns the nodes that may have been the partition's primary before the present one.
Owners formerPrimaries(const ClusterState& state, PartitionId partition);
// Does nothing below kHookRulesLevel. Pointers to the node's record become invalid.
void setServerData(ApplyStep& step, MemberId member, ServerData data);
// Returns a refusal unless every server can be read.
std::optional<Outcome> whyNotAdoptServers(const ClusterState& state);
// Makes every readable server an owner of every partition, and merges them.
void mergeServers(ApplyStep& step, CopyChanges& changes);
// Handles a change of the followed service.
void mergeFollowedServers(ApplyStep& step);
// Lets partitions move to a server again that has announced an empty start.
void forgetLeftBehind(ApplyStep& step, MemberId member);

// --- NodeRecord::sharesServerWith (copy_hooks/hook_addresses.cpp). Pointers to nodes become invalid. ---

// Updates the field if the address of the node's server is no longer `before`.
void reviewAddress(ApplyStep& step, const NodeId& id, const std::string& before);
// Clears the field wherever the conflict has ended, and adds those nodes to ApplyStep::changedApplications.
void reviewSharedAddresses(ApplyStep& step);

// --- NodeRecord::unverified (apply_verification.cpp) ---

// Returns whether an election or the node's restart makes it unverified.
bool needsVerification(const ClusterState& state, MemberId member);
// Handles an election. Pointers to nodes become invalid.
void unverifyOwners(ApplyStep& step);
// Shrinks the in-sync sets that have waited for the member, if it is now known to work.
void shrinkToward(ApplyStep& step, MemberId member);

// --- Stores (apply_application_reports.cpp). These functions require tracksStores(). ---

// Creates the records of the stores that have started, and marks the partitions that are unwritten.
void beginToTrackApplications(ApplyStep& step);
// Records that a node has a new data directory, and so a new member id. Its store may still have all its
// data.
void storeChangesMember(ApplyStep& step, MemberId old, const NodeSpec& node);
// Records which last copies are given up with a node. Call it before the node is removed permanently.
void storeIsRemoved(ApplyStep& step, const NodeRecord& node);
// Handles a node that has joined under the id of a departed one, which owned `owned`. It becomes an owner of
// those partitions whose gathering is open.
void storeMayReturn(ApplyStep& step, const NodeSpec& node, const std::vector<PartitionId>& owned);
// Handles a recovery: no owner is known to be in sync, and all stores are awaited. `survivor` is the only
// node that will remain, or 0.
void doubtAllStores(ApplyStep& step, ClusterId before, MemberId survivor);
// Awaits the stores that have not reported, because any of them may have adopted data.
void awaitAdoptedApplications(ApplyStep& step);
// Records a store's failure. It stays in sync only for the partitions whose last in-sync owner it is.
void storeFailed(ApplyStep& step, MemberId member, const StoreRecord& application);
// Does the same for a store whose failure is recorded already.
void trackedApplicationWentAway(ApplyStep& step, MemberId member);

}  // namespace clusterkit
