// The newest events of the cluster: a dense run of numbers whose copies share what they hold.
//
// A copy costs one reference count; to append or to drop the oldest costs no more in a window of any size.
// Events lie in chunks. Versions of one window share their chunks, and each knows by its bounds what is its
// own: a slot past the bounds is filled by the one version that claims it, so the versions before never see
// it. A version that finds its next slot taken, because two were continued from one, goes on in a chunk of
// its own.
//
// Events are kept as their encoded records, which the content hash is taken over and snapshots are made of: a
// quarter of the memory of the events themselves, and whoever reads old ones can wait for their decoding. Up
// to a chunk of dropped events stays in memory.
//
// Threads: any number may read and copy a window that nobody changes; a changed one belongs to one thread,
// and its copies may be read on others meanwhile. Records live as long as some window holds them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/siphash.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

class EventWindow {
 public:
  explicit EventWindow(HashSeed seed = {}) : seed_(seed) {}

  bool empty() const noexcept { return count_ == 0; }
  std::size_t size() const noexcept { return count_; }
  std::uint64_t weight() const noexcept { return weight_; }  // the bytes of its records
  // Of an empty one these are the numbers of no event.
  EventSeq oldest() const noexcept { return oldest_; }
  EventSeq newest() const noexcept { return EventSeq(oldest_.value + count_ - 1); }
  bool contains(EventSeq seq) const noexcept { return seq >= oldest_ && seq.value - oldest_.value < count_; }
  // Precondition: contains(seq).
  std::string_view recordOf(EventSeq seq) const noexcept;
  std::size_t typeOf(EventSeq seq) const noexcept;  // its place in eventTypes()
  // Equal for equal events under one seed, whatever was dropped before them; 0 when empty.
  std::uint64_t hash() const noexcept { return hash_; }

  // `seq` is the number after the newest, or any when empty: throws std::logic_error otherwise. `record` is
  // what encodeEvent() makes of the event.
  void append(EventSeq seq, std::size_t type, std::string record);
  // Precondition: not empty.
  void dropOldest();

 private:
  static constexpr std::size_t kChunk = 256;
  struct Kept;
  struct Chunk;
  using Chunks = std::vector<std::shared_ptr<Chunk>>;

  const Kept& slotOf(EventSeq seq) const noexcept;
  std::uint64_t hashOf(std::string_view record) const noexcept;
  Kept& claimNext();
  std::shared_ptr<Chunk> copyOfLast(std::size_t used) const;

  std::shared_ptr<const Chunks> chunks_;  // null when nothing was ever appended
  EventSeq base_{0};                      // of the first slot of the first chunk
  EventSeq oldest_{0};
  std::size_t count_ = 0;
  std::uint64_t hash_ = 0, weight_ = 0;
  HashSeed seed_;
};

}  // namespace clusterkit
