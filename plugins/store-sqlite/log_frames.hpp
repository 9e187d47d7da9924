// The format of the log's files. A frame has a head, a body, and zeros up to the next multiple of 64 bytes,
// so that frames after a damaged one can be found. All functions are pure.
//
// A file is reused many times, and holds values with arbitrary bytes. Only its beginning never holds a value.
// A header there identifies the current use, and each frame of that use carries the header's stamp.
//
// A transaction is a sequence of frames that ends with a Commit. All numbers are little-endian.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::sqlite {

enum class FrameKind : std::uint32_t {
  Begin = 1,  // The header of a segment. `first` is its salt.
  Hard,       // The body is a ck_hard_state.
  Cut,        // Removes the entries from `first` on.
  Entries,    // The body has the entries `first` to `last`; see log_records.hpp.
  Commit,     // Ends a transaction. The log ends at `last`, and `first` is the oldest segment in use.
};

// The head of a frame, stored exactly as it is in memory.
struct Frame {
  std::uint64_t crc = 0;     // CRC-64 of the rest of the head and the body
  std::uint64_t before = 0;  // The `crc` of the previous frame, which may be in another segment.
  std::uint64_t stamp = 0;   // SegmentUse::stamp()
  std::uint64_t step = 0;    // The number of the transaction.
  std::uint64_t first = 0, last = 0;
  std::uint32_t offset = 0;  // The position of this head in the segment.
  std::uint32_t size = 0;    // The size of the body.
  FrameKind kind = FrameKind::Begin;
  // If 1, this commit counts only with the database's commit of the same step.
  std::uint32_t withDatabase = 0;
};
static_assert(sizeof(Frame) == 64);

// Returns the size of a whole frame, including its padding, whose body has `body` bytes.
constexpr std::uint64_t spaceOf(std::uint64_t body) {
  return (sizeof(Frame) + body + sizeof(Frame) - 1) / sizeof(Frame) * sizeof(Frame);
}
constexpr std::uint64_t endOf(const Frame& frame) { return frame.offset + spaceOf(frame.size); }

// One use of a file.
struct SegmentUse {
  std::uint64_t number = 0;  // Increases with each use, across all files.
  std::uint64_t salt = 0;    // Random, as in SQLite's WAL; 0 = none, as in format 4.
  constexpr std::uint64_t stamp() const { return number ^ salt; }
};
constexpr SegmentUse useOf(const Frame& header) { return {header.stamp ^ header.first, header.first}; }

// Appends a frame to `out`, with its size and checksum filled in. Returns the checksum.
std::uint64_t addFrame(std::string& out, Frame frame, std::string_view body);
// Parses the frame at the start of `bytes`. Returns nothing if it is incomplete, damaged, or was written at
// another offset.
std::optional<Frame> parseFrame(std::string_view bytes, std::uint64_t offset);
// Returns the header of a segment and the intact frames of that use, in order; none without an intact header.
// Without a salt, the list ends where damage hides the beginning of the next frame.
std::vector<Frame> framesOf(std::string_view segment);

}  // namespace clusterkit::sqlite
