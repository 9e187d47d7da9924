#include "placement/partition_map.hpp"

#include <algorithm>
#include <bit>
#include <stdexcept>
#include <string>

#include "base/siphash.hpp"

namespace clusterkit {

namespace {

void checkOwners(PartitionId partition, const Owners& owners) {
  for (auto member = owners.begin(); member != owners.end(); ++member) {
    if (!*member) throw std::invalid_argument(toString(partition) + ": member 0 cannot own it");
    if (std::find(owners.begin(), member, *member) != member) {
      throw std::invalid_argument(toString(partition) + ": member " + std::to_string(member->value) +
                                  " is named twice");
    }
  }
}

}  // namespace

void PartitionMap::Block::toggle(MemberId member, std::uint32_t slot) {
  auto at = std::ranges::lower_bound(byMember, member, {}, &OwnedSlots::member);
  if (at == byMember.end() || at->member != member) at = byMember.insert(at, OwnedSlots{member, {}});
  at->bits[slot / 64] ^= std::uint64_t{1} << (slot % 64);
  if (std::ranges::all_of(at->bits, [](std::uint64_t word) { return word == 0; })) byMember.erase(at);
}

const PartitionMap::OwnedSlots* PartitionMap::Block::slotsOf(MemberId member) const noexcept {
  const auto at = std::ranges::lower_bound(byMember, member, {}, &OwnedSlots::member);
  return at != byMember.end() && at->member == member ? &*at : nullptr;
}

void PartitionMap::Block::setOwners(std::uint32_t slot, const Owners& members) {
  for (const MemberId member : ownersAt(slot))
    if (std::ranges::count(members, member) == 0) toggle(member, slot);
  for (const MemberId member : members)
    if (std::ranges::count(ownersAt(slot), member) == 0) toggle(member, slot);
  const std::uint32_t before = starts[slot + 1] - starts[slot];
  const auto after = static_cast<std::uint32_t>(members.size());
  const auto first = owners.begin() + starts[slot];
  owners.insert(owners.erase(first, first + before), members.begin(), members.end());
  if (before == after) return;
  for (std::uint32_t later = slot + 1; later <= kBlockSize; ++later)
    starts[later] = starts[later] - before + after;
}

PartitionMap::PartitionMap(std::uint32_t partitionCount)
    : PartitionMap(std::vector<Entry>(partitionCount), Epoch()) {}

PartitionMap::PartitionMap(std::span<const Entry> entries, Epoch mapEpoch)
    : count_(static_cast<std::uint32_t>(entries.size())), epoch_(mapEpoch) {
  for (std::uint32_t first = 0; first < count_; first += kBlockSize) {
    auto block = std::make_shared<Block>();
    for (std::uint32_t slot = 0; slot < kBlockSize; ++slot) {
      if (first + slot < count_) {
        const Entry& entry = entries[first + slot];
        checkOwners(PartitionId(first + slot), entry.owners);
        block->owners.insert(block->owners.end(), entry.owners.begin(), entry.owners.end());
        block->epochs[slot] = entry.epoch;
        for (const MemberId member : entry.owners) block->toggle(member, slot);
      }
      block->starts[slot + 1] = static_cast<std::uint32_t>(block->owners.size());
    }
    blocks_.push_back(std::move(block));
  }
  for (std::uint32_t p = 0; p < count_; ++p) hash_ += hashOf(PartitionId(p));
}

std::uint64_t PartitionMap::hashOf(PartitionId partition) const noexcept {
  std::uint64_t mixed = mixBits(mixBits(std::uint64_t{partition.value} + 1) ^ epochOf(partition).value);
  for (const MemberId owner : ownersOf(partition)) mixed = mixBits(mixed ^ owner.value);
  return mixed;
}

bool PartitionMap::owns(MemberId member, PartitionId partition) const noexcept {
  const auto owners = ownersOf(partition);
  return std::find(owners.begin(), owners.end(), member) != owners.end();
}

bool PartitionMap::ownsAny(MemberId member) const noexcept {
  return std::ranges::any_of(blocks_,
                             [member](const auto& block) { return block->slotsOf(member) != nullptr; });
}

std::uint32_t PartitionMap::countOwnedBy(MemberId member) const noexcept {
  int count = 0;
  for (const auto& block : blocks_)
    if (const OwnedSlots* slots = block->slotsOf(member))
      for (const std::uint64_t word : slots->bits) count += std::popcount(word);
  return static_cast<std::uint32_t>(count);
}

std::vector<PartitionId> PartitionMap::ownedBy(MemberId member) const {
  std::vector<PartitionId> owned;
  for (std::uint32_t first = 0; first < count_; first += kBlockSize) {
    const OwnedSlots* slots = blockOf(PartitionId(first)).slotsOf(member);
    if (slots == nullptr) continue;
    for (std::uint32_t slot = 0; slot < kBlockSize; slot += 64)
      for (std::uint64_t word = slots->bits[slot / 64]; word != 0; word &= word - 1)
        owned.emplace_back(first + slot + static_cast<std::uint32_t>(std::countr_zero(word)));
  }
  return owned;
}

PartitionMap PartitionMap::withOwners(std::span<const OwnerChange> changes, EpochRise rise) const {
  std::vector<const OwnerChange*> sorted;
  sorted.reserve(changes.size());
  for (const OwnerChange& change : changes) {
    if (!contains(change.partition)) {
      throw std::invalid_argument(toString(change.partition) + ": there are " +
                                  std::to_string(partitionCount()) + " partitions");
    }
    checkOwners(change.partition, change.owners);
    sorted.push_back(&change);
  }
  std::ranges::sort(sorted, {}, &OwnerChange::partition);
  if (const auto twice = std::ranges::adjacent_find(sorted, {}, &OwnerChange::partition);
      twice != sorted.end())
    throw std::invalid_argument(toString((*twice)->partition) + ": changed twice at once");

  PartitionMap next = *this;
  std::shared_ptr<Block> copy;
  for (const OwnerChange* change : sorted) {
    const PartitionId partition = change->partition;
    if (rise != EpochRise::Always && std::ranges::equal(ownersOf(partition), change->owners)) continue;
    std::shared_ptr<const Block>& block = next.blocks_[partition.value / kBlockSize];
    if (block != copy) block = copy = std::make_shared<Block>(*block);
    copy->setOwners(partition.value % kBlockSize, change->owners);
    ++copy->epochs[partition.value % kBlockSize].value;
    next.hash_ += next.hashOf(partition) - hashOf(partition);
  }
  if (copy) ++next.epoch_.value;
  return next;
}

PartitionMap PartitionMap::withEpochsRaised(std::uint64_t by) const {
  std::vector<Entry> entries;
  entries.reserve(count_);
  for (std::uint32_t p = 0; p < count_; ++p) {
    const auto owners = ownersOf(PartitionId(p));
    entries.push_back({{owners.begin(), owners.end()}, Epoch(epochOf(PartitionId(p)).value + by)});
  }
  return {entries, Epoch(epoch_.value + by)};
}

std::vector<PartitionId> PartitionMap::changedSince(const PartitionMap& earlier) const {
  std::vector<PartitionId> changed;
  for (std::uint32_t first = 0; first < count_; first += kBlockSize) {
    if (first < earlier.count_ && blocks_[first / kBlockSize] == earlier.blocks_[first / kBlockSize])
      continue;
    for (std::uint32_t p = first; p < std::min(count_, first + kBlockSize); ++p) {
      const PartitionId partition(p);
      if (!earlier.contains(partition) || epochOf(partition) != earlier.epochOf(partition) ||
          !std::ranges::equal(ownersOf(partition), earlier.ownersOf(partition)))
        changed.push_back(partition);
    }
  }
  return changed;
}

Assignment PartitionMap::assignment() const {
  Assignment assignment(partitionCount());
  for (std::uint32_t p = 0; p < partitionCount(); ++p) {
    const auto owners = ownersOf(PartitionId(p));
    assignment[p].assign(owners.begin(), owners.end());
  }
  return assignment;
}

}  // namespace clusterkit
