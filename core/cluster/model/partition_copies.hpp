// Tracks which owners have the data of one partition, in a cluster with `handoff = safe`. These are the
// coordinator's rules in clients/cpp/sharding/protocol.md.
//
// An owner is in sync ("whole" in the names here) if it has every acknowledged write. It is catching up
// ("filling") if it receives new writes and copies the old ones. An owner that is down or out of sync is
// neither. The exception is the last in-sync owner, which keeps that status, so that the partition waits for
// its return. From feature level 6 on, so do all owners that fail while no other is known to work. They are
// "outgoing". No write is acknowledged without them, so any of them can continue after a power cut. From
// level 7 on, a store that is being closed is outgoing too, until the next change of the partition.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cluster/fields/big_endian_key.hpp"
#include "cluster/fields/record_fields.hpp"
#include "placement/partition_map.hpp"

namespace clusterkit {

struct FillingOwner {
  MemberId member;
  // `order` is the index of the command that told the owner to copy. A report must name it, and is valid for
  // no other order.
  LogIndex order;

  friend bool operator==(const FillingOwner&, const FillingOwner&) = default;
};

// A CopiesRecord exists only for a partition that is unwritten, or has an owner that is outgoing or not
// in sync.
struct CopiesRecord {
  PartitionId partition;
  Owners whole;  // These owners are in sync. The list may be empty from feature level 2 on.
  std::vector<FillingOwner> filling;
  Owners earlier;  // These owners were in sync and no longer are. The most recent comes last.
  // `unconfirmed` lists those of `earlier` whose node has lost its data directory, so that the store may be a
  // different one.
  Owners unconfirmed = {};
  bool unwritten = false;  // No store has served the partition yet.
  // `isolated` is a former primary that could reach none of its replicas and has not caught up since, or 0.
  MemberId isolated = {};
  Owners outgoing = {};  // These in-sync owners have failed or restarted, in this order.
  // The next five fields exist only with `handoff = immediate`, from feature level 8 on. tracked_copies.hpp
  // explains them, and what `filling`, `earlier` and `unconfirmed` mean there.
  Owners assigned = {};
  std::vector<FillingOwner> copying = {};
  LogIndex changedAt = {};
  MemberId failed = {};  // The hook of this node has failed for the partition, with `error` if that is known.
  std::string error = {};
  // This field exists only with `handoff = safe`, from feature level 8 on. The store of this last in-sync
  // owner has started without its data, and no owner is in sync until that data is back.
  MemberId emptied = {};

  friend bool operator==(const CopiesRecord&, const CopiesRecord&) = default;
};

// StoredData says whether a store still has every write that it ever accepted.
enum class StoredData : std::uint8_t { Complete = 1, Incomplete = 2 };
std::string_view toString(StoredData data);

// Succession says what happens when the last in-sync owner has lost its data, and no other owner was ever in
// sync.
enum class Succession : std::uint8_t {
  Anybody,  // Any owner takes over. This applies below feature level 2.
  Proven,   // The partition has no in-sync owner.
};

// PartitionCopies is a working copy of one partition's owners and their statuses. Tell it what has happened,
// call settle(), and store owners() and record(). It is pure, and not thread-safe. In all functions, `order`
// is the index of the current command, and identifies the orders to copy that the call gives.
class PartitionCopies {
 public:
  using IsUp = std::function<bool(MemberId)>;

  // If `record` is null, all owners are in sync.
  PartitionCopies(std::span<const MemberId> owners, const CopiesRecord* record,
                  Succession succession = Succession::Proven);

  const Owners& owners() const { return owners_; }  // The primary comes first.
  const Owners& whole() const { return whole_; }
  const std::vector<FillingOwner>& filling() const { return filling_; }
  // Returns the in-sync owner that copy hooks read from, or 0. While an owner is catching up, the source
  // changes only by leaving the in-sync owners.
  MemberId source() const { return whole_.empty() ? MemberId() : whole_.front(); }
  // Returns the source for a move to `target`. Unless an owner of `target` is copying already, that is an
  // owner which the move releases, so that no server drops what nobody has read.
  MemberId sourceForMove(const Owners& target) const;
  bool owns(MemberId member) const;
  bool isWhole(MemberId member) const;
  // Returns whether the member is in sync or catching up.
  bool takesWrites(MemberId member) const;
  bool isUnwritten() const { return unwritten_; }
  MemberId isolated() const { return isolated_; }
  MemberId emptied() const { return emptied_; }
  bool hasOutgoing() const { return !outgoing_.empty(); }
  // Returns whether the owner has been in sync, and has not lost its data since.
  bool wasInSync(MemberId member) const;
  // If no owner is in sync, returns the owner that will be once its store confirms that it has its data.
  // Returns 0 if there is no such owner.
  MemberId awaitedSuccessor() const;
  // Returns whether the member is the only in-sync owner, or the awaited successor.
  bool hasLastCopy(MemberId member) const;
  // Returns the owner that is up and lacks the fewest writes, or 0 if none that is up was in sync or is
  // copying.
  MemberId bestSuccessor(const IsUp& isUp) const;
  // Returns whether the in-sync owners have that status only because no better owner was left.
  bool mayHaveLostWrites() const { return lost_; }
  // Returns the record to store, or nullopt if all owners are in sync and the partition has been written.
  std::optional<CopiesRecord> record(PartitionId partition) const;

  // --- Events ---

  // Adds owners, and orders them to copy.
  void add(const Owners& members, LogIndex order);
  // Records that the member is down, and no longer copies.
  void away(MemberId member);
  // Records that the member should catch up from another in-sync owner, if shrink() finds one.
  void markOutgoing(MemberId member);
  // Records that the member does not receive the primary's writes, which continue without it.
  void fallBehind(MemberId member);
  // Records that the primary can reach none of its replicas, and makes the in-sync owner `successor` the
  // primary. The replicas may just have died, so the former primary stays in sync until one reports a copy.
  void replaceIsolatedPrimary(MemberId successor);
  // Records that a node is back, or that its store has started. `data` says whether the store has every write
  // that it ever accepted.
  void returned(MemberId member, StoredData data, LogIndex order);
  // Records that a node has a new data directory, and so a new member id. Its store may still have all its
  // data, or be a different one.
  void replace(MemberId old, MemberId member, LogIndex order);
  // Records that the store with the last copy has started without it. No other owner takes over.
  void awaitData(MemberId member);
  // Records that the member's store has the data that it had before replace() or awaitData().
  void confirm(MemberId member, LogIndex order);
  // Records that the member has copied everything. Returns false if it has no order to copy with the index
  // `order`.
  bool report(MemberId member, LogIndex order);
  // Removes owners, which may then drop their data.
  void remove(const Owners& members, LogIndex order);
  // Moves `members` to the front of the owners, or an in-sync owner to the front of the in-sync owners.
  void listFirst(const Owners& members);
  void setSource(MemberId member);
  void setUnwritten(bool unwritten) { unwritten_ = unwritten; }

  // --- Choosing the in-sync owners ---

  // Makes exactly `members` in sync. All other owners copy from them, because nothing is known about their
  // data.
  void trustOnly(const Owners& members, LogIndex order);
  // Leaves no owner in sync or copying. Returns the owners that were in sync.
  Owners trustNobody();
  // Orders `member` to merge the data of the others, while no owner is in sync. A `member` of 0 withdraws the
  // order.
  void orderMerge(MemberId member, LogIndex order);
  // Makes `successor` the only in-sync owner, and gives up the writes that only the previous ones have.
  void promote(MemberId successor, LogIndex order);
  // Records that writes may be lost, unless the partition is unwritten.
  void admitLoss() { lost_ = !unwritten_; }

  // Marks the in-sync owners that are down as outgoing. The outgoing owners then lose their status if another
  // in-sync owner is known to work. If all are outgoing, one that is known to work remains. From feature
  // level 6 on, call it before settle().
  void shrink(const IsUp& isUp, const IsUp& isKnownToWork, LogIndex order);
  // Takes the in-sync status from owners that are down, unless no in-sync owner is up or shrink() has kept
  // them. Then chooses a primary that is in sync and up, `preferred` if possible. If there is none, the
  // primary is the owner that the partition waits for.
  void settle(const IsUp& isUp, MemberId preferred = {});

 private:
  // These order the member, or all owners that are not in sync, to copy. With Succession::Proven, they give
  // no order while no owner is in sync.
  void fill(MemberId member, LogIndex order);
  void fillOthers(LogIndex order);
  // Forgets that the member was in sync earlier.
  void forget(MemberId member);
  // Makes the owner that was in sync most recently the in-sync owner. Succession says what happens without
  // one.
  void replaceLastWhole(LogIndex order);
  void choosePrimary(const IsUp& isUp, MemberId preferred);

  Succession succession_;
  Owners owners_, whole_, earlier_, unconfirmed_, outgoing_;  // CopiesRecord describes the last four.
  std::vector<FillingOwner> filling_;
  MemberId isolated_, emptied_;
  bool unwritten_ = false, lost_ = false;
};

namespace fields {

auto tableOf(Type<FillingOwner>) -> Table<Fixed64<1, &FillingOwner::member>, Varint<2, &FillingOwner::order>>;
auto tableOf(Type<CopiesRecord>)
    -> Table<Varint<1, &CopiesRecord::partition>, Fixed64s<2, &CopiesRecord::whole>,
             Message<3, &CopiesRecord::filling>, Fixed64s<4, &CopiesRecord::earlier>,
             Since<2, Fixed64s<5, &CopiesRecord::unconfirmed>>, Since<2, Varint<6, &CopiesRecord::unwritten>>,
             Since<6, Fixed64<7, &CopiesRecord::isolated>>, Since<6, Fixed64s<8, &CopiesRecord::outgoing>>,
             Since<8, Fixed64s<9, &CopiesRecord::assigned>>, Since<8, Message<10, &CopiesRecord::copying>>,
             Since<8, Varint<11, &CopiesRecord::changedAt>>, Since<8, Fixed64<12, &CopiesRecord::failed>>,
             Since<8, Data<13, &CopiesRecord::error>>, Since<8, Fixed64<14, &CopiesRecord::emptied>>>;

}  // namespace fields

inline std::string keyOf(const CopiesRecord& copies) { return std::string(BigEndianKey(copies.partition)); }

}  // namespace clusterkit
