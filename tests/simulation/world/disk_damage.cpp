// Bits that flip, and what the store makes of it: plugins/store-sqlite/README.md, "What damage is found".
#include <algorithm>
#include <clusterkit/checksum.hpp>
#include <clusterkit/plugin.hpp>

#include "simulation/world/disk.hpp"

namespace clusterkit::sim {
namespace {

std::string withFlippedBit(std::string bytes, Dice& dice) {
  const std::uint64_t bit = dice.below(bytes.size() * 8);
  bytes[bit / 8] = static_cast<char>(static_cast<unsigned char>(bytes[bit / 8]) ^ (1u << bit % 8));
  return bytes;
}

void flipIn(DiskEntry& entry, Dice& dice) {
  if (!entry.checksum) entry.checksum = entry.sum();
  if (entry.bytes->empty()) {
    entry.record.term ^= std::uint64_t{1} << dice.below(8);
    return;
  }
  entry.bytes = std::make_shared<const std::string>(withFlippedBit(*entry.bytes, dice));
  entry.record.data = span(*entry.bytes);
}

}  // namespace

std::uint64_t DiskEntry::sum() const {
  return crc64(*bytes) ^
         (record.index * 0x9e3779b97f4a7c15u + record.term * 0xc2b2ae3d27d4eb4fu + record.type);
}

std::uint64_t DiskImage::sumOf(const ck_hard_state& hard) {
  return hard.term * 0x9e3779b97f4a7c15u ^ hard.voted_for * 0xc2b2ae3d27d4eb4fu ^
         hard.commit * 0x165667b19e3779f9u;
}

void DiskImage::set(const ck_hard_state& state) {
  hard = state;
  hardChecksum = sumOf(state);
}

Disk::Part Disk::flipBit(Dice& dice) {
  if (walDamaged_) return Part::Wal;
  if (logDamaged_) return Part::Log;
  const bool isFirst = !std::exchange(damaged_, true);
  const std::uint64_t what = dice.below(18);
  if (what < 10 && !durable.log.empty()) {
    // The newest entries are those that not everybody has.
    const std::size_t size = durable.log.size();
    const std::size_t among = dice.oneIn(3) ? size : std::min<std::size_t>(size, 10);
    flipIn(durable.log[size - 1 - dice.below(among)], dice);
    return Part::Entry;
  }
  if (what < 13 && durable.snapshot != nullptr && !durable.snapshot->bytes.empty()) {
    auto damaged = std::make_shared<DiskSnapshot>(*durable.snapshot);
    damaged->bytes = withFlippedBit(std::move(damaged->bytes), dice);
    durable.snapshot = std::move(damaged);
    return Part::Snapshot;
  }
  if (what == 13) {
    durable.hard.term ^= std::uint64_t{1} << dice.below(64);
    return Part::HardState;
  }
  // Alone, because only the mark shows it, and has term and vote then.
  if (what > 15 && isFirst && groupsInWal_ != 0) {
    (groupsInWal_ % 2 == 0 ? walDamaged_ : logDamaged_) = true;
    return walDamaged_ ? Part::Wal : Part::Log;
  }
  markDamaged = true;
  return Part::Mark;
}

void Disk::verify() {
  damaged_ = false;
  const bool walLost = std::exchange(walDamaged_, false), logLost = std::exchange(logDamaged_, false);
  // Other members can give back the log, but neither term and vote nor the named values.
  const bool termAndVoteKept = DiskImage::sumOf(durable.hard) == durable.hardChecksum;
  if (!termAndVoteKept || (walLost && checkpoint_.named != mark_.named)) unreadable = true;
  if (unreadable) return;
  const std::uint64_t endBefore = durable.shape.end().index;
  if (walLost) fallBackToCheckpoint();
  if (logLost) fallBackToLogOfCheckpoint();
  const std::uint64_t before =
      std::max({durable.shape.end().index, walLost ? mark_.end : 0, logLost ? endBefore : 0});
  const bool markKept = !std::exchange(markDamaged, false);
  const bool snapshotKept = !fallBackToPreviousSnapshot();
  const bool logKept = !cutAtFirstDamagedEntry();
  if (markKept && snapshotKept && logKept && !walLost && !logLost) return;
  // What stands at the present end later may be older than what was acknowledged, so the repair goes past it.
  const std::uint64_t end = durable.shape.end().index;
  ck_hard_state hard = durable.hard;
  hard.commit = std::min(hard.commit, end);
  durable.set(hard);
  durable.repairIndex = std::max({durable.repairIndex, before, end + 1});
  checkpoint();
}

// SQLite drops all that follows a damaged byte of its WAL: here always the whole of it. The mark has term and
// vote. It has the commit index too, but the entries up to it may not be those that were committed.
void Disk::fallBackToCheckpoint() {
  const auto newest = durable.snapshot, previous = durable.previous;
  durable = checkpoint_;
  durable.set({mark_.hard.term, mark_.hard.voted_for, std::min(durable.hard.commit, mark_.hard.commit)});
  // Snapshots are files beside the database, and only the newest two are kept.
  const auto isThere = [&](const auto& snapshot) { return snapshot == newest || snapshot == previous; };
  if (!isThere(durable.previous)) durable.previous = nullptr;
  if (durable.snapshot == nullptr || isThere(durable.snapshot)) return;
  auto missing = std::make_shared<DiskSnapshot>(*durable.snapshot);
  missing->checksum = ~missing->checksum;
  durable.snapshot = std::move(missing);
}

// A log in files of its own that is damaged ends there; what the database knows is newer. So entries are
// back that were replaced, and only what was committed when they were written is known to be.
void Disk::fallBackToLogOfCheckpoint() {
  const LogShape present = durable.shape;
  const LogShape::Position snapshot = present.snapshot();
  durable.log = checkpoint_.log;
  durable.shape = checkpoint_.shape;
  DiskBatch compact;
  compact.compactTo = present.empty() ? present.end().index : present.first() - 1;
  durable.take(compact);
  const bool joins = !durable.shape.empty() && durable.shape.first() <= snapshot.index + 1 &&
                     durable.shape.last() >= snapshot.index;
  const bool kept = joins && (durable.shape.first() > snapshot.index || durable.shape.contains(snapshot));
  if (!kept) durable.log.clear();
  durable.shape.install(snapshot,
                        kept ? LogShape::LogAfterSnapshot::kept : LogShape::LogAfterSnapshot::dropped);
  durable.set({mark_.hard.term, mark_.hard.voted_for, std::min(checkpoint_.hard.commit, mark_.hard.commit)});
}

// Without one that the log reaches back to, nothing is left but term and vote.
bool Disk::fallBackToPreviousSnapshot() {
  const auto& newest = durable.snapshot;
  if (newest == nullptr || crc64(newest->bytes) == newest->checksum) return false;
  const auto before = std::exchange(durable.previous, nullptr);
  const bool kept = before != nullptr && crc64(before->bytes) == before->checksum;
  if (kept && !durable.shape.empty() && durable.shape.first() <= before->index + 1) {
    durable.snapshot = before;
    durable.shape.install({before->index, before->term}, LogShape::LogAfterSnapshot::kept);
  } else {
    durable.snapshot = nullptr;
    durable.shape = LogShape();
    durable.log.clear();
  }
  return true;
}

bool Disk::cutAtFirstDamagedEntry() {
  const auto damaged = std::find_if(durable.log.begin(), durable.log.end(),
                                    [](const DiskEntry& entry) { return entry.isDamaged(); });
  if (damaged == durable.log.end()) return false;
  const std::uint64_t first = durable.shape.first();
  const std::uint64_t index = first + static_cast<std::uint64_t>(damaged - durable.log.begin());
  DiskBatch cut;
  cut.truncateFrom = index <= durable.shape.snapshot().index ? first : index;
  durable.take(cut);
  return true;
}

}  // namespace clusterkit::sim
