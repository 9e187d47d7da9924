// This node's copy of the log: into the store without waiting for a sync, then to the host's state, and now and
// then into a snapshot. It holds committed entries only, so nothing is ever taken back.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "log/node/context.hpp"

namespace clusterkit::etcd {

class Replica {
 public:
  Replica(Context& context, const ck_cluster_boot& boot);  // throws Error for a store of another consensus

  void advance();

  void append(Entry entry);  // it follows end()
  // A snapshot from the engine replaces the log: begin while isQuiet(), and end once the store has it or not.
  void beginInstall();
  void endInstall(const Checkpoint* installed);
  void wantSnapshot();

  // The host's calls.
  void onApplied() { hostBusy_ = false; }
  void onSnapshot(const ck_snap_meta& meta);
  void onDurable(std::uint64_t uptoSeq);
  void onWritable() { refusal_ = CK_OK; }

  bool isLoaded() const { return stage_ == Stage::Loaded; }  // all of the store has been read
  bool isQuiet() const { return isLoaded() && !restoring_ && !mustRestore_ && backlog_.empty(); }
  bool hasApplied(std::uint64_t index) const {
    return !restoring_ && !mustRestore_ && applied_.at.index >= index;
  }
  bool hasRoom() const;
  bool storeIsFull() const { return refusal_ == CK_NO_SPACE; }
  // Returns since when the store's queue has been full, if it is. Nothing is applied meanwhile.
  std::optional<MonotonicTime> stalledSince() const {
    return refusal_ == CK_AGAIN ? std::optional(refusedAt_) : std::nullopt;
  }
  // The log is as a founding or a restore has made it, so the engine may never have seen it.
  bool isAtOrigin() const;
  // A crash can no longer make the folder look new, or just restored.
  bool isAnchored() const { return durable_ > anchor_; }

  const Position& end() const { return end_; }
  const Position& applied() const { return applied_.at; }
  const Position& snapshot() const { return snapshot_; }
  std::uint64_t first() const { return first_ <= end_.index ? first_ : 0; }
  std::uint64_t durable() const { return durable_; }
  const Members& members() const { return members_; }  // as of end()
  bool isMember() const { return isMember_; }
  bool isRemoved() const { return isRemoved_; }
  const ck_hard_state& reached() const { return hard_; }  // may be beyond end() after damage

  // Kept in the store: the engine has contradicted this log.
  bool isDisputed() const { return disputed_; }
  void setDisputed(bool disputed);

 private:
  enum class Stage : std::uint8_t { Fresh, Waiting, Replaying, Loaded };

  // replica_start.cpp
  void load();
  void replay(const StoreResult& result);
  void restore();

  void setMembers(Members members);
  void tellMembers();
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
  std::deque<Entry> backlog_;  // after applied_, up to end_
  bool hostBusy_ = false, mustRestore_ = false, restoring_ = false;
  std::vector<ck_committed> handing_;

  std::uint64_t first_, stored_, durable_, anchor_ = 0;
  std::uint64_t lastSeq_ = 0, compactTo_ = 0;
  std::deque<std::pair<std::uint64_t, std::uint64_t>> unsynced_;  // the store's seq, and its last index
  std::vector<ck_log_entry> records_;
  ck_hard_state hard_;
  MonotonicTime nextHardAt_;
  ck_status refusal_ = CK_OK;
  MonotonicTime refusedAt_;
  bool disputed_ = false, disputeChanged_ = false;

  std::uint64_t writingSnapshot_ = 0;  // its index
  bool snapshotWanted_ = false, installing_ = false;
};

// The name of the store's value behind isDisputed().
inline constexpr const char* kDisputedName = "etcd.disputed";

}  // namespace clusterkit::etcd
