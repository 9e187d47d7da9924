// Which members own which partition, and since which epoch. Immutable: a change makes a new map, so readers
// on any thread share one without a lock. A lookup costs one MD5 and three array reads.
// The partitions are stored in blocks, and a new map shares all blocks in which nothing has changed.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "clusterkit/types.hpp"
#include "placement/partition_hash.hpp"
#include "placement/partition_id.hpp"

namespace clusterkit {

// The owners of one partition, the primary first, no member twice.
using Owners = std::vector<MemberId>;
// The owners of every partition, by number.
using Assignment = std::vector<Owners>;

// New owners for one partition; its epoch rises by one.
struct OwnerChange {
  PartitionId partition;
  Owners owners;
};

// Which of the partitions named in a change get a new epoch.
enum class EpochRise : std::uint8_t { WhereOwnersDiffer, Always };

class PartitionMap {
 public:
  // One partition as it is stored in snapshots.
  struct Entry {
    Owners owners;
    Epoch epoch;
  };

  // What a lookup answers; `owners` points into the map and lives as long as it.
  struct Lookup {
    PartitionId partition;
    Epoch epoch;
    std::span<const MemberId> owners;
  };

  // A map without partitions.
  PartitionMap() = default;
  // `partitionCount` partitions that nobody owns yet, all at epoch 0.
  explicit PartitionMap(std::uint32_t partitionCount);
  // As stored; throws std::invalid_argument when a partition names a member twice or the member 0.
  PartitionMap(std::span<const Entry> entries, Epoch mapEpoch);

  std::uint32_t partitionCount() const noexcept { return count_; }
  // Rises by one with every change of any partition's owners, however many change at once.
  Epoch epoch() const noexcept { return epoch_; }

  // Preconditions of the lookups: the map has partitions, and the partition is one of them.
  PartitionId partitionOf(std::string_view key) const noexcept {
    return partitionOfKey(key, partitionCount());
  }
  std::span<const MemberId> ownersOf(PartitionId partition) const noexcept {
    return blockOf(partition).ownersAt(partition.value % kBlockSize);
  }
  std::span<const MemberId> replicasOf(PartitionId partition) const noexcept {
    const auto owners = ownersOf(partition);
    return owners.empty() ? owners : owners.subspan(1);
  }
  // MemberId(0) when nobody owns it.
  MemberId primaryOf(PartitionId partition) const noexcept {
    const auto owners = ownersOf(partition);
    return owners.empty() ? MemberId() : owners.front();
  }
  // The fencing token for applications: rises with every change of this partition's owners or of their order.
  Epoch epochOf(PartitionId partition) const noexcept {
    return blockOf(partition).epochs[partition.value % kBlockSize];
  }
  Lookup lookup(std::string_view key) const noexcept {
    const PartitionId partition = partitionOf(key);
    return {partition, epochOf(partition), ownersOf(partition)};
  }
  bool contains(PartitionId partition) const noexcept { return partition.value < count_; }
  bool owns(MemberId member, PartitionId partition) const noexcept;
  // These three use an index by member, and do not visit the partitions of other members.
  bool ownsAny(MemberId member) const noexcept;
  std::uint32_t countOwnedBy(MemberId member) const noexcept;
  std::vector<PartitionId> ownedBy(MemberId member) const;  // The result is in ascending order.

  // The map after these changes: epochs of the named partitions and of the map rise by one. A change that
  // names the owners which are there already changes no epoch, unless `rise` says so. Throws
  // std::invalid_argument for a partition that does not exist or is named twice, a member named twice, or the
  // member 0.
  PartitionMap withOwners(std::span<const OwnerChange> changes,
                          EpochRise rise = EpochRise::WhereOwnersDiffer) const;

  // The same owners, with all epochs raised by so much.
  PartitionMap withEpochsRaised(std::uint64_t by) const;

  Assignment assignment() const;

  // Returns the partitions whose owners or epoch differ in `earlier`, or that it lacks, in ascending order. Shared blocks are skipped.
  std::vector<PartitionId> changedSince(const PartitionMap& earlier) const;
  // Returns a hash of all owners and their epochs in constant time. It is part of the state hash, so its definition must not change.
  std::uint64_t hash() const noexcept { return hash_; }

  friend bool operator==(const PartitionMap& a, const PartitionMap& b) {
    return a.count_ == b.count_ && a.epoch_ == b.epoch_ && a.changedSince(b).empty();
  }

 private:
  // This is the square root of kMaxPartitionCount, because a change copies one block and the list of blocks.
  static constexpr std::uint32_t kBlockSize = 256;
  struct OwnedSlots {
    MemberId member;
    std::array<std::uint64_t, kBlockSize / 64> bits{};  // At least one is set.
  };
  struct Block {
    std::span<const MemberId> ownersAt(std::uint32_t slot) const noexcept {
      return {owners.data() + starts[slot], starts[slot + 1] - starts[slot]};
    }
    void setOwners(std::uint32_t slot, const Owners& members);
    // Adds the slot to the member's entry in `byMember`, or removes it if it is there.
    void toggle(MemberId member, std::uint32_t slot);
    const OwnedSlots* slotsOf(MemberId member) const noexcept;

    std::vector<MemberId> owners;
    std::array<std::uint32_t, kBlockSize + 1> starts{};  // These are positions in `owners`.
    std::array<Epoch, kBlockSize> epochs{};
    std::vector<OwnedSlots> byMember;  // It is sorted by member.
  };

  const Block& blockOf(PartitionId partition) const noexcept {
    return *blocks_[partition.value / kBlockSize];
  }
  std::uint64_t hashOf(PartitionId partition) const noexcept;

  std::vector<std::shared_ptr<const Block>> blocks_;
  std::uint32_t count_ = 0;
  std::uint64_t hash_ = 0;  // This is the sum of hashOf() for all partitions.
  Epoch epoch_;
};

}  // namespace clusterkit
