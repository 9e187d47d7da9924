// The files that the log will need next: used again, made beforehand, or removed when there are too many.
#include <pthread.h>

#include <algorithm>

#include "log_files.hpp"

namespace clusterkit::sqlite {

namespace {

// An idle node keeps no more.
constexpr std::uint64_t mostBytes = 16 << 20;

template <class Segments>
std::uint64_t bytesIn(const Segments& segments) {
  std::uint64_t bytes = 0;
  for (const auto& segment : segments) bytes += segment->size;
  return bytes;
}

}  // namespace

// One without a file gets it with the commit: a full disk shows there, and until then all that was taken
// can be read.
LogFiles::SegmentPtr LogFiles::freeSegment(std::uint64_t space) {
  const auto found =
      std::find_if(free_.begin(), free_.end(), [space](const SegmentPtr& s) { return s->size >= space; });
  if (found == free_.end()) {
    auto segment = std::make_shared<Segment>();
    segment->size = std::max(space, segmentBytes_);
    return segment;
  }
  SegmentPtr segment = *found;
  free_.erase(found);
  return segment;
}

// Null when there is none, or there was no room for it: there may be some by now.
LogFiles::SegmentPtr LogFiles::takeSpare() {
  try {
    return spare_.valid() ? spare_.get() : nullptr;
  } catch (const Error& e) {
    if (e.status() != CK_NO_SPACE) throw;
    return nullptr;
  }
}

void LogFiles::giveFile(Segment& segment) {
  SegmentPtr made = takeSpare();
  if (made && made->size < segment.size) free_.push_back(std::exchange(made, nullptr));
  if (!made) made = Segment::make(nextPath(), segment.size);
  segment.file = std::move(made->file);
  segment.size = made->size;
}

// Made before it is needed, and on a thread of its own, so that no commit waits for it.
void LogFiles::prepareSpare() {
  if (!free_.empty() || spare_.valid() || end_.position < live_.back()->size / 2) return;
  try {
    spare_ = std::async(std::launch::async, [path = nextPath(), size = segmentBytes_] {
      pthread_setname_np(pthread_self(), "ck-segment");
      return Segment::make(path, size);
    });
  } catch (const std::system_error&) {
    // No thread can be had now: the next segment is made when it is needed.
  }
}

void LogFiles::reserveSegment() {
  if (!free_.empty()) return;
  SegmentPtr segment = freeSegment(0);
  giveFile(*segment);
  free_.push_back(std::move(segment));
}

void LogFiles::removeExcess() {
  while (!free_.empty() && bytesIn(live_) + bytesIn(free_) > mostBytes) {
    removeFile(free_.back()->file.path());
    free_.pop_back();
  }
}

}  // namespace clusterkit::sqlite
