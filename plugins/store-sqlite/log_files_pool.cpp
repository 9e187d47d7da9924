// Manages the files for future segments: reuses them, creates them in advance, and removes the excess.
#include <pthread.h>

#include <algorithm>

#include "log_files.hpp"

namespace clusterkit::sqlite {

namespace {

// Free segments are removed while all segments together exceed this size.
constexpr std::uint64_t kMaxSegmentsBytes = 16 << 20;

template <class Segments>
std::uint64_t bytesIn(const Segments& segments) {
  std::uint64_t bytes = 0;
  for (const auto& segment : segments) bytes += segment->size;
  return bytes;
}

}  // namespace

// A new segment gets its file only at the commit. So a full disk is reported there, and until then everything
// that was accepted can be read.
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

// Returns null if there is no spare, or if the disk was full when it was created: there may be space by now.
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

// Creates the next segment in advance on a separate thread, so that no commit waits for it.
void LogFiles::prepareSpare() {
  if (!free_.empty() || spare_.valid() || end_.position < live_.back()->size / 2) return;
  try {
    spare_ = std::async(std::launch::async, [path = nextPath(), size = segmentBytes_] {
      pthread_setname_np(pthread_self(), "ck-segment");
      return Segment::make(path, size);
    });
  } catch (const std::system_error&) {
    // No thread is available. The next segment is created when it is needed.
  }
}

void LogFiles::removeExcess() {
  while (!free_.empty() && bytesIn(live_) + bytesIn(free_) > kMaxSegmentsBytes) {
    removeFile(free_.back()->file.path());
    free_.pop_back();
  }
}

}  // namespace clusterkit::sqlite
