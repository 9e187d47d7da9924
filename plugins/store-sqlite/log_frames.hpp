// What the files of the log are made of. A frame has a head, a body and zeros up to the next multiple of 64
// bytes, so that frames behind a damaged one are found again. Pure.
//
// A file is used many times, and holds values, which may have any bytes. The only place where no value ever
// stands is its beginning: there a header says which use this is, and each frame of that use has its stamp.
//
// A transaction is some frames and then one that ends it. All numbers have their lowest byte first.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::sqlite {

enum class FrameKind : std::uint32_t {
  Begin = 1,  // the header of a segment; `first` is its salt
  Hard,       // body: a ck_hard_state
  Cut,        // entries from `first` on are gone
  Entries,    // `first` to `last`; body: log_records.hpp
  Commit,     // ends a transaction; the log now ends at `last`, and `first` is the oldest segment that counts
};

struct Frame {
  std::uint64_t crc = 0;     // CRC-64 of the rest of the head and the body
  std::uint64_t before = 0;  // crc of the frame before, also of one in another segment
  std::uint64_t stamp = 0;   // SegmentUse::stamp()
  std::uint64_t step = 0;    // number of the transaction
  std::uint64_t first = 0, last = 0;
  std::uint32_t offset = 0;  // of this head, in the segment
  std::uint32_t size = 0;    // of the body
  FrameKind kind = FrameKind::Begin;
  std::uint32_t withDatabase = 0;  // 1: this commit counts only together with the database's of the same step
};
static_assert(sizeof(Frame) == 64);

constexpr std::uint64_t spaceOf(std::uint64_t body) {
  return (sizeof(Frame) + body + sizeof(Frame) - 1) / sizeof(Frame) * sizeof(Frame);
}
constexpr std::uint64_t endOf(const Frame& frame) { return frame.offset + spaceOf(frame.size); }

// One use of a file.
struct SegmentUse {
  std::uint64_t number = 0;  // rises from use to use, over all files
  std::uint64_t salt = 0;    // random, as in SQLite's WAL; 0 = none, as in format 4
  constexpr std::uint64_t stamp() const { return number ^ salt; }
};
constexpr SegmentUse useOf(const Frame& header) { return {header.stamp ^ header.first, header.first}; }

// Adds a frame to `out`, with size and checksum filled in; gives the checksum.
std::uint64_t addFrame(std::string& out, Frame frame, std::string_view body);
// The whole frame that `bytes` begin with, if it belongs at this offset.
std::optional<Frame> parseFrame(std::string_view bytes, std::uint64_t offset);
// The header of a segment and the whole frames of that use, in their order; none without a whole header.
// Without a salt they end where a frame is too damaged to tell where the next one begins.
std::vector<Frame> framesOf(std::string_view segment);
// The stamps of all that looks like a head. Values are among it, so this proves nothing.
std::set<std::uint64_t> stampsClaimedIn(std::string_view segment);

}  // namespace clusterkit::sqlite
