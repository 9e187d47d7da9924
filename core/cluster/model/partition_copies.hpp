// Who has one partition's data, in a cluster with `handoff = safe`: the coordinator's rules of clients/cpp/sharding/protocol.md.
// Pure, and about one partition.
//
// An owner is whole (it has every answered write) or filling (it takes the new writes and copies the old ones). An
// owner that is down or out of sync is neither, except that the last whole one stays it: the partition waits for its
// return. What happens is told to a PartitionCopies, and then settle() draws the conclusions.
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
  LogIndex order;  // the command that told it to copy; a report names it, and counts for no other

  friend bool operator==(const FillingOwner&, const FillingOwner&) = default;
};

// Kept for partitions where not every owner is whole, or that are unwritten.
struct CopiesRecord {
  PartitionId partition;
  Owners whole;  // may be empty since feature level 2
  std::vector<FillingOwner> filling;
  Owners earlier;           // owners that were whole and are not now, the latest last
  Owners unconfirmed = {};  // of `earlier`: the node has lost its folder, and the store may be another one
  bool unwritten = false;   // no store has served the partition

  friend bool operator==(const CopiesRecord&, const CopiesRecord&) = default;
};

// Has a store every write that it ever took?
enum class StoredData : std::uint8_t { Complete = 1, Incomplete = 2 };
std::string_view toString(StoredData data);

// What becomes of a partition whose last whole owner has lost its data, when no other owner was ever whole.
enum class Succession : std::uint8_t {
  Anybody,  // any owner takes over: below feature level 2
  Proven,   // nobody is whole
};

class PartitionCopies {
 public:
  using IsUp = std::function<bool(MemberId)>;

  // Without a record all owners are whole.
  PartitionCopies(std::span<const MemberId> owners, const CopiesRecord* record,
                  Succession succession = Succession::Proven);

  const Owners& owners() const { return owners_; }  // the primary first
  const Owners& whole() const { return whole_; }
  const std::vector<FillingOwner>& filling() const { return filling_; }
  bool owns(MemberId member) const;
  bool isWhole(MemberId member) const;
  bool takesWrites(MemberId member) const;  // it is whole or filling
  bool isUnwritten() const { return unwritten_; }
  // Nobody is whole, and this one will be when its store confirms that it has its data; 0: there is no such owner.
  MemberId awaitedHeir() const;
  // The owner that is up and misses least; 0: none was whole or copies.
  MemberId bestHeir(const IsUp& isUp) const;
  // Who is whole now is so because nobody better was left.
  bool mayHaveLostWrites() const { return lost_; }
  // Nothing when all owners are whole.
  std::optional<CopiesRecord> record(PartitionId partition) const;

  // --- What happens ---

  // New owners: they copy.
  void add(const Owners& members, LogIndex order);
  // It is down, and copies no more.
  void away(MemberId member);
  // It does not take the primary's writes, which go on without it.
  void fallBehind(MemberId member);
  // A node is seen again, or its store has started and says whether it has every write that it ever took.
  void returned(MemberId member, StoredData data, LogIndex order);
  // The node has a new data folder. Its store may have all that it had, or be another one.
  void replace(MemberId old, MemberId member, LogIndex order);
  // Its store is the one from before.
  void confirm(MemberId member, LogIndex order);
  // It has copied everything; false: by this order it was not told to.
  bool report(MemberId member, LogIndex order);
  // These are no owners any more, and may drop their data.
  void remove(const Owners& members, LogIndex order);
  void setUnwritten(bool unwritten) { unwritten_ = unwritten; }

  // --- Who is trusted ---

  // All other owners copy from these: nothing is known of them.
  void trustOnly(const Owners& members, LogIndex order);
  // Nobody is whole or copies. Returns who was whole.
  Owners trustNobody();
  // Nobody is whole, and this owner merges what the others have. 0: nobody does.
  void orderMerge(MemberId member, LogIndex order);
  // This owner takes the place of the whole ones, without the writes that only they have.
  void promote(MemberId heir, LogIndex order);
  void admitLoss() { lost_ = !unwritten_; }

  // Who is down is not whole, unless nobody else is. The primary is whole and up, `preferred` if that can be;
  // otherwise it is the one that the partition waits for.
  void settle(const IsUp& isUp, MemberId preferred = {});

 private:
  void fill(MemberId member, LogIndex order);
  void fillOthers(LogIndex order);
  void forget(MemberId member);
  void replaceLastWhole(LogIndex order);

  Succession succession_;
  Owners owners_, whole_, earlier_, unconfirmed_;
  std::vector<FillingOwner> filling_;
  bool unwritten_ = false, lost_ = false;
};

namespace fields {

auto tableOf(Type<FillingOwner>) -> Table<Fixed64<1, &FillingOwner::member>, Varint<2, &FillingOwner::order>>;
auto tableOf(Type<CopiesRecord>)
    -> Table<Varint<1, &CopiesRecord::partition>, Fixed64s<2, &CopiesRecord::whole>,
             Message<3, &CopiesRecord::filling>, Fixed64s<4, &CopiesRecord::earlier>,
             Since<2, Fixed64s<5, &CopiesRecord::unconfirmed>>,
             Since<2, Varint<6, &CopiesRecord::unwritten>>>;

}  // namespace fields

inline std::string keyOf(const CopiesRecord& copies) { return std::string(BigEndianKey(copies.partition)); }

}  // namespace clusterkit
