// This node's copy of the log. Entries go to the store without waiting for a sync, then to the host's state,
// and periodically into a snapshot. The copy has only committed entries, so nothing is ever rolled back.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "log/node/context.hpp"

namespace clusterkit::etcd {

// Runs on the node loop. The context must outlive it.
class Replica {
 public:
  // Throws Error(CK_CORRUPT) if another consensus has written the snapshot, or if the log does not continue
  // it.
  Replica(Context& context, const ck_cluster_boot& boot);

  // Loads the store at first; then stores and applies new entries, and starts a snapshot when one is due.
  // Throws Error if the store rejects a batch for another reason than a full queue or disk.
  void advance();

  // Adds a committed entry, which must directly follow end().
  void append(Entry entry);
  // Begins to replace the log by a snapshot from the engine. Call it only while isQuiet().
  void beginInstall();
  // Ends the installation. `installed` is the snapshot that the store has committed, or null after a failure.
  void endInstall(const Checkpoint* installed);
  // Asks for a snapshot even if the limits are not reached. Does nothing while one is being written.
  void wantSnapshot();

  // These pass on the host's calls applied(), compact(), onDurable() and onStoreWritable().
  void onApplied() { hostBusy_ = false; }
  void onSnapshot(const ck_snap_meta& meta);
  void onDurable(std::uint64_t uptoSeq);
  void onWritable() { refusal_ = CK_OK; }

  // Returns whether the whole log has been read from the store.
  bool isLoaded() const { return stage_ == Stage::Loaded; }
  // Returns whether the log is loaded, every entry is applied, and no snapshot is being restored.
  bool isQuiet() const { return isLoaded() && !restoring_ && !mustRestore_ && backlog_.empty(); }
  bool hasApplied(std::uint64_t index) const {
    return !restoring_ && !mustRestore_ && applied_.at.index >= index;
  }
  // Returns whether more entries fit: no snapshot is being installed, and less than 64 MiB is unapplied.
  bool hasRoom() const;
  bool storeIsFull() const { return refusal_ == CK_NO_SPACE; }
  // Returns since when the store's queue has been full, if it is. Nothing is applied meanwhile.
  std::optional<MonotonicTime> stalledSince() const {
    return refusal_ == CK_AGAIN ? std::optional(refusedAt_) : std::nullopt;
  }
  // Returns whether the log is still as a bootstrap or a restore has created it. The engine may then never
  // have seen it.
  bool isAtOrigin() const;
  // Returns the ticket if the log is still as a change from another consensus has created it, and otherwise
  // 0.
  std::uint64_t ticket() const { return end_.bytes == 0 ? end_.hash : 0; }
  // Returns whether an entry after that origin is durable, so that a crash cannot make the data directory
  // look new or freshly restored.
  bool isAnchored() const { return durable_ > anchor_; }

  const Position& end() const { return end_; }
  const Position& applied() const { return applied_.at; }
  const Position& snapshot() const { return snapshot_; }
  // Returns the first index of the log in the store, or 0 if that log is empty.
  std::uint64_t first() const { return first_ <= end_.index ? first_ : 0; }
  std::uint64_t durable() const { return durable_; }
  const Members& members() const { return members_; }  // Returns the members as of end().
  bool isMember() const { return isMember_; }
  bool isRemoved() const { return isRemoved_; }
  // Returns the highest epoch and commit index that were recorded in the store. They may be beyond end()
  // after the store was damaged.
  const ck_hard_state& reached() const { return hard_; }

  // Returns whether the engine has contradicted this log. The flag is kept in the store, and survives a
  // restart.
  bool isDisputed() const { return disputed_; }
  void setDisputed(bool disputed);

 private:
  enum class Stage : std::uint8_t { Fresh, Waiting, Replaying, Loaded };

  // These three are in replica_start.cpp.
  void load();
  void replay(const StoreResult& result);
  void restore();

  void setMembers(Members members);
  void reportMembers();
  bool store();
  void apply();
  void takeSnapshot();

  Context& context_;
  Stage stage_ = Stage::Fresh;
  const bool founds_, repairing_;

  Checkpoint applied_;
  Position end_, snapshot_;
  Members members_;
  bool membersChanged_ = false, isMember_ = false, isRemoved_ = false;
  std::deque<Entry> backlog_;  // The entries after applied_, up to end_.
  bool hostBusy_ = false, mustRestore_ = false, restoring_ = false;
  std::vector<ck_committed> handing_;

  // stored_ is the last index that the store has accepted, and durable_ <= stored_ the last one it has
  // synced. anchor_ is the index of the origin if the node started there, otherwise 0.
  std::uint64_t first_, stored_, durable_, anchor_ = 0;
  std::uint64_t lastSeq_ = 0, compactTo_ = 0;  // compactTo_ is 0 unless a compaction is pending.
  // The sequence number and the last index of each batch that is not durable yet.
  std::deque<std::pair<std::uint64_t, std::uint64_t>> unsynced_;
  std::vector<ck_log_entry> records_;
  ck_hard_state hard_;
  MonotonicTime nextHardAt_;
  ck_status refusal_ = CK_OK;  // Why the store refuses batches; CK_OK once it is writable again.
  MonotonicTime refusedAt_;
  bool disputed_ = false, disputeChanged_ = false;

  std::uint64_t writingSnapshot_ = 0;  // The index of the snapshot in progress; 0 = none.
  bool snapshotWanted_ = false, installing_ = false;
};

// The name of the store's value behind isDisputed().
inline constexpr const char* kDisputedName = "etcd.disputed";

}  // namespace clusterkit::etcd
