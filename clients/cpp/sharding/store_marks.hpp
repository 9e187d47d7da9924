// The marks of a store (PartitionMark): one deleted key in each partition, written by the application's own `keep`. So
// they are on the disk that has the data, and are gone when it is wiped. clients/cpp/sharding/protocol.md has the format. [loop]
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "clients/cpp/sharding/ownership.hpp"
#include "clients/cpp/sharding/watched_data.hpp"

namespace clusterkit {

std::string markKey(PartitionId partition);

// A mark as it is stored. Copies bring the marks of their sources along, so it names its author.
struct StoredMark {
  PartitionMark mark;
  std::uint32_t partitionCount = 0;
  NodeId author;

  friend bool operator==(const StoredMark&, const StoredMark&) = default;
};
std::string markText(const StoredMark& stored);
// Nothing for a text that is no mark.
std::optional<StoredMark> parseMark(PartitionId partition, std::string_view text);

// An application whose functions refuse the keys of marks works without them. Once it has kept one, all functions here
// throw what it throws.
class StoreMarks {
 public:
  // All outlive this object.
  StoreMarks(WatchedData& data, const OwnershipMap& map, MemberId self)
      : data_(data), map_(map), self_(self) {}

  void readAll();
  // readAll() has failed, and the application may refuse the keys or have been out of order.
  bool isBlind() const { return blind_; }
  // It was out of order: what the store has reported is wrong.
  bool seesAgain();
  MarkList list() const;
  bool hasOwn() const;  // one that this node's store has written
  const PartitionMark* find(PartitionId partition) const;
  // It names the cluster and the owners as they are now.
  bool isCurrent(PartitionId partition) const;

  // Before the store acts on the partition in its present epoch.
  void mark(PartitionId partition, Holding holding = Holding::Complete);
  // A copy may have replaced the mark.
  void doubt(PartitionId partition);
  // The store lacks writes that it has taken. Marks that cannot be read now follow when readAll() can.
  void markAllPartial();
  // Writes one mark again, to see whether the store can write.
  void renewOne();

 private:
  StoredMark present(PartitionId partition, Holding holding) const;
  void write(const StoredMark& stored);

  WatchedData& data_;
  const OwnershipMap& map_;
  const MemberId self_;
  std::vector<std::optional<StoredMark>> marks_;  // by partition
  bool accepted_ = false;                         // the application has been seen to keep a mark
  bool blind_ = false;
  bool partialIsDue_ = false;
};

}  // namespace clusterkit
