// Scans a damaged log segment of the SQLite plugin. The input has a salt (1 byte), the position of the damage
// (2 bytes), a chunk that is XORed in there, and a chunk for the body of each frame.
#include <vector>

#include "fuzz/input.hpp"
#include "fuzz/require.hpp"
#include "plugins/store-sqlite/log_frames.hpp"
#include "plugins/store-sqlite/log_records.hpp"

namespace clusterkit::sqlite {
namespace {

using fuzz::require;

void checkEntries(std::string_view body) {
  std::vector<ck_log_entry> entries;
  if (!readRecords(body, 1, entries)) return;
  std::string again = roomFor(entries);
  for (const ck_log_entry& entry : entries) addRecord(again, entry);
  require(again == body && entries.back().index == entries.size(), "entries round-trip");
}

void checkSegment(fuzz::Input input) {
  constexpr std::size_t kMaxFrames = 16;
  // The stamp changes with the input, so that the fuzzer cannot learn it and forge a frame.
  const SegmentUse use{std::hash<std::string_view>()(fuzz::Input(input).take(SIZE_MAX)), input.byte()};
  std::size_t position = input.number(2);
  const std::string_view damage = input.chunk();
  std::string written;
  std::vector<Frame> frames;
  const auto add = [&](Frame frame, std::string_view body) {
    frame.stamp = use.stamp();
    frame.offset = static_cast<std::uint32_t>(written.size());
    frame.size = static_cast<std::uint32_t>(body.size());
    frame.crc = addFrame(written, frame, body);
    frames.push_back(frame);
    checkEntries(body);
  };
  add({.first = use.salt}, "");
  while (!input.empty() && frames.size() < kMaxFrames)
    add({.before = frames.back().crc, .kind = FrameKind::Entries}, input.chunk());
  std::string segment = written;
  for (const char bits : damage) segment[position++ % segment.size()] ^= bits;

  const std::vector<Frame> found = framesOf(segment);
  std::size_t next = 0;
  bool reachable = true;  // Damage may hide later frames if it hits the header, or if there is no salt.
  for (const Frame& frame : frames) {
    const std::size_t size = sizeof frame + frame.size;
    const bool intact = segment.compare(frame.offset, size, written, frame.offset, size) == 0;
    const bool isFound = next < found.size() && found[next].crc == frame.crc;
    require(intact || !isFound, "a damaged frame is dropped");
    require(isFound || !intact || !reachable, "an intact frame is found");
    if (isFound) ++next;
    if (!intact && (frame.offset == 0 || use.salt == 0)) reachable = false;
  }
  require(next == found.size(), "only written frames are found");
}

}  // namespace
}  // namespace clusterkit::sqlite

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace clusterkit;
  sqlite::checkSegment({data, size});
  return 0;
}
