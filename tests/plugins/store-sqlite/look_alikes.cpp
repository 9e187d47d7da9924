#include "look_alikes.hpp"

#include <clusterkit/store.h>

#include <fstream>
#include <sstream>

#include "log_records.hpp"

namespace clusterkit::sqlite {

namespace {

constexpr std::uint64_t farAhead = 1'000'000'000;

struct Place {
  std::uint64_t segment = 1;  // its number
  std::uint64_t offset = sizeof(Frame);
};

// Returns the position of the next transaction's first frame, if that frame's body has this many bytes.
Place nextPlaceIn(const std::filesystem::path& store, std::size_t body) {
  Place place;
  std::uint64_t newest = 0;
  for (const std::string& bytes : segmentsIn(store)) {
    const auto header = parseFrame(bytes, 0);
    if (!header || useOf(*header).number < newest) continue;
    newest = useOf(*header).number;
    const std::uint64_t end = endOf(framesOf(bytes).back());
    place = end + spaceOf(body) <= bytes.size() ? Place{newest, end} : Place{newest + 1};
  }
  return place;
}

// A header and two transactions, chained as the log chains them.
std::string runAt(std::uint64_t offset, SegmentUse use, std::uint64_t before) {
  const ck_hard_state hard{farAhead, farAhead, farAhead};
  std::string run;
  const auto add = [&](FrameKind kind, std::uint64_t step, std::uint64_t first, std::string_view body = {}) {
    const auto at = static_cast<std::uint32_t>(offset + run.size());
    before = addFrame(run, {0, before, use.stamp(), step, first, farAhead, at, 0, kind}, body);
  };
  add(FrameKind::Begin, farAhead, use.salt);
  add(FrameKind::Hard, farAhead, 0, {reinterpret_cast<const char*>(&hard), sizeof hard});
  add(FrameKind::Commit, farAhead, use.number);
  add(FrameKind::Cut, farAhead + 1, 1);
  add(FrameKind::Commit, farAhead + 1, farAhead);
  return run;
}

}  // namespace

std::vector<std::string> segmentsIn(const std::filesystem::path& store) {
  std::vector<std::string> segments;
  for (const auto& file : std::filesystem::directory_iterator(store / "log")) {
    if (file.path().has_extension()) continue;
    std::ostringstream bytes;
    bytes << std::ifstream(file.path(), std::ios::binary).rdbuf();
    segments.push_back(std::move(bytes).str());
  }
  return segments;
}

std::string lookAlikesFor(const std::filesystem::path& store, std::size_t size, std::mt19937_64& random) {
  const Place place = nextPlaceIn(store, recordHeadBytes + size);
  const std::uint64_t begin = place.offset + sizeof(Frame) + recordHeadBytes;
  std::string value(sizeof(Frame) - recordHeadBytes, 'x');
  while (value.size() < size) {
    const std::uint64_t numbers[] = {place.segment, place.segment + 1 + random() % 8, farAhead, UINT64_MAX};
    const SegmentUse use{numbers[random() % 4], random() % 4 == 0 ? random() : 0};
    const bool copied = random() % 8 == 0;  // as in the copy of a whole segment
    value += runAt(copied ? 0 : begin + value.size(), use, random() % 2 == 0 ? random() : 0);
  }
  value.resize(size);
  return value;
}

std::vector<Frame> searchedIn(std::string_view segment) {
  std::vector<Frame> frames;
  for (std::uint64_t at = 0; at < segment.size();) {
    const auto frame = parseFrame(segment.substr(at), at);
    at += spaceOf(frame ? frame->size : 0);
    if (frame) frames.push_back(*frame);
  }
  return frames;
}

bool hasBareLookAlikes(const std::filesystem::path& store) {
  for (const std::string& bytes : segmentsIn(store))
    for (const Frame& frame : searchedIn(bytes))
      if (frame.step >= farAhead) return true;
  return false;
}

}  // namespace clusterkit::sqlite
