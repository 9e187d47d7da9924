// A store's marks (PartitionMark) record which data it holds. A mark is one deleted key in each partition,
// written through the application's own `keep`. Marks are therefore on the same disk as the data, and vanish
// when it is wiped. protocol.md has the format.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "clients/cpp/sharding/ownership.hpp"
#include "clients/cpp/sharding/watched_data.hpp"

namespace clusterkit {

// Returns the key under which the partition's mark is stored.
std::string markKey(PartitionId partition);

// StoredMark is a mark as it is stored. It names its author, because a copy of a partition brings the
// source's mark along.
struct StoredMark {
  PartitionMark mark;
  std::uint32_t partitionCount = 0;
  NodeId author;

  friend bool operator==(const StoredMark&, const StoredMark&) = default;
};
std::string markText(const StoredMark& stored);
// Returns nothing if the text is not a mark.
std::optional<StoredMark> parseMark(PartitionId partition, std::string_view text);

// StoreMarks reads, caches and writes the marks. An application that rejects the keys of marks works without
// them. Once it is known to have stored one, the functions here throw whatever the application throws. Use
// the object on the store's loop.
class StoreMarks {
 public:
  // `data` and `map` must outlive this object.
  StoreMarks(WatchedData& data, const OwnershipMap& map, MemberId self)
      : data_(data), map_(map), self_(self) {}

  // Reads the marks of all partitions. Call it before the functions below.
  void readAll();
  // Returns true if readAll() could not read marks. The application may reject the keys, or may have been
  // failing temporarily.
  bool areUnreadable() const { return unreadable_; }
  // Returns true if areUnreadable() holds but marks can be read now. The failure was then temporary, and what
  // the store has reported is wrong.
  bool areReadableAgain();
  MarkList list() const;
  // Returns true if this node's store has written at least one of the marks.
  bool hasOwn() const;
  // Returns null if the partition has no mark.
  const PartitionMark* find(PartitionId partition) const;
  // Returns true if the mark is Complete, and names the current cluster and owners.
  bool isCurrent(PartitionId partition) const;

  // Writes the mark for the partition's current epoch, unless it exists. Call it before the store acts on the
  // partition in that epoch.
  void mark(PartitionId partition, Holding holding = Holding::Complete);
  // Like mark(), but returns false instead of throwing. The error is already logged.
  bool tryToMark(PartitionId partition);
  // Treats the cached mark as Partial, because a copy may have replaced the stored one.
  void assumePartial(PartitionId partition);
  // Records that the store lacks writes that it has accepted. Marks that cannot be read now are changed by
  // the next readAll() that can read them.
  void markAllPartial();
  // Writes one mark again, to see whether the store can write.
  void renewOne();

 private:
  StoredMark markForCurrentEpoch(PartitionId partition, Holding holding) const;
  void write(const StoredMark& stored);

  WatchedData& data_;
  const OwnershipMap& map_;
  const MemberId self_;
  // The index is the partition's number.
  std::vector<std::optional<StoredMark>> marks_;
  // The application has been seen to store a mark.
  bool storesMarks_ = false;
  bool unreadable_ = false;
  // markAllPartial() was called while the marks were unreadable.
  bool mustMarkPartial_ = false;
};

}  // namespace clusterkit
