#include "log_files.hpp"

#include <algorithm>

#include "log_records.hpp"

namespace clusterkit::sqlite {

namespace {

// Reading one entry reads its whole frame, so a frame takes no more entries once it has this many bytes.
constexpr std::size_t fullFrameBytes = 64 * 1024;

// A write that ends within a page would have the rest of it read from the disk first.
constexpr std::size_t pageBytes = 4096;

// The write buffer is kept up to this size, which is enough for a usual transaction. A larger one is freed.
constexpr std::size_t keptBytes = 1 << 20;

// The data may be on the disk even if the sync fails. So every failure is CK_IO, and is never retried like a
// full disk.
void syncForGood(File& file) {
  try {
    file.sync();
  } catch (const Error& e) {
    throw Error(CK_IO, e.what(), e.osErrno());
  }
}

}  // namespace

LogFiles::LogFiles(std::filesystem::path directory, Sync sync, std::uint64_t segmentBytes)
    : directory_(std::move(directory)), sync_(sync), segmentBytes_(segmentBytes) {}

void LogFiles::create(std::uint64_t base, std::uint64_t step) {
  std::error_code failure;
  std::filesystem::remove_all(directory_, failure);
  if (failure)
    throw Error(CK_IO, "cannot remove " + directory_.string() + ": " + failure.message(), failure.value());
  makeFolder(directory_);
  begin(step);
  clear(base);
  commit(false);
}

void LogFiles::begin(std::uint64_t step) {
  step_ = step;
  saved_ = end_;
  untouched_ = extents_.size();
  cut_.clear();
}

void LogFiles::add(const ck_hard_state& hard) {
  put(FrameKind::Hard, 0, 0, {reinterpret_cast<const char*>(&hard), sizeof hard});
}

void LogFiles::append(std::span<const ck_log_entry> entries) {
  while (!entries.empty()) {
    std::size_t count = 0, bytes = 0;
    while (count < entries.size() && bytes < fullFrameBytes)
      bytes += recordHeadBytes + entries[count++].data.size;
    const std::string_view records = recordsOf(entries.first(count));
    const std::uint64_t first = entries.front().index;
    end_.last = entries[count - 1].index;
    put(FrameKind::Entries, first, end_.last, records);
    extents_.push_back(
        {first, end_.last, live_.back(), end_.position - spaceOf(records.size()), records.size()});
    entries = entries.subspan(count);
  }
}

void LogFiles::truncate(std::uint64_t from) {
  if (empty() || from > end_.last) return;
  end_.last = std::max(from - 1, end_.base);
  put(FrameKind::Cut, end_.last + 1, 0, {});
  cut(end_.last + 1);
}

void LogFiles::clear(std::uint64_t index) {
  put(FrameKind::Cut, 0, 0, {});
  cut(0);
  end_.base = end_.last = index;
}

void LogFiles::compact(std::uint64_t upto) { end_.base = std::max(end_.base, std::min(upto, end_.last)); }

// Removes the extents from index `from` on. Those that existed before the transaction are kept for a
// rollback.
void LogFiles::cut(std::uint64_t from) {
  const auto begin = extentOf(from);
  if (begin == extents_.end()) return;
  const auto kept = static_cast<std::size_t>(begin - extents_.begin());
  if (kept < untouched_) {
    cut_.insert(cut_.begin(), begin, extents_.cbegin() + static_cast<std::ptrdiff_t>(untouched_));
    untouched_ = kept;
  }
  Extent first = *begin;
  extents_.erase(begin, extents_.cend());
  if (first.first >= from) return;
  first.last = from - 1;
  extents_.push_back(std::move(first));
}

// Returns whether the current segment can take a frame of `space` bytes. A segment of format 4, which has no
// salt, is never continued.
bool LogFiles::takes(std::uint64_t space) const {
  if (live_.empty() || live_.back()->use.salt == 0) return false;
  return end_.position + space <= live_.back()->size;
}

void LogFiles::put(FrameKind kind, std::uint64_t first, std::uint64_t last, std::string_view body,
                   bool withDatabase) {
  const std::uint64_t space = spaceOf(body.size());
  if (!takes(space)) enterSegment(space);
  Frame frame;
  frame.kind = kind;
  frame.first = first;
  frame.last = last;
  frame.withDatabase = withDatabase ? 1 : 0;
  addToSegment(frame, body);
}

void LogFiles::addToSegment(Frame frame, std::string_view body) {
  const SegmentPtr& segment = live_.back();
  if (writes_.empty() || writes_.back().segment != segment)
    writes_.push_back({segment, end_.position, std::exchange(memory_, {})});
  frame.before = end_.chain;
  frame.stamp = segment->use.stamp();
  frame.step = step_;
  frame.offset = static_cast<std::uint32_t>(end_.position);
  end_.chain = addFrame(writes_.back().bytes, frame, body);
  end_.position += spaceOf(body.size());
}

void LogFiles::enterSegment(std::uint64_t space) {
  Frame header;
  header.first = drawSalt();
  SegmentPtr next = freeSegment(spaceOf(0) + space);
  next->use = {++lastNumber_, header.first};
  live_.push_back(std::move(next));
  end_.segments = live_.size();
  end_.position = 0;
  addToSegment(header, {});
}

void LogFiles::commit(bool withDatabase) {
  put(FrameKind::Commit, live_.front()->use.number, end_.last, {}, withDatabase);
  writeAndSync();
  prepareSpare();
}

void LogFiles::writeAndSync() {
  for (const Write& write : writes_)
    if (!write.segment->file.isOpen()) giveFile(*write.segment);
  for (Write& write : writes_) {
    const std::uint64_t end = write.offset + write.bytes.size();
    write.bytes.resize(write.bytes.size() + (pageBytes - end % pageBytes) % pageBytes, '\0');
    write.segment->file.write(write.offset, write.bytes);
  }
  if (sync_ == Sync::Always)
    for (const Write& write : writes_) syncForGood(write.segment->file);
  memory_ = std::move(writes_.front().bytes);
  memory_.clear();
  if (memory_.capacity() > keptBytes) memory_ = {};
  writes_.clear();
}

void LogFiles::rollback() {
  writes_.clear();
  while (live_.size() > saved_.segments) {
    if (live_.back()->file.isOpen()) free_.push_back(live_.back());
    live_.pop_back();
  }
  end_ = saved_;
  extents_.erase(extents_.begin() + static_cast<std::ptrdiff_t>(untouched_), extents_.end());
  extents_.insert(extents_.end(), cut_.begin(), cut_.end());
  cut_.clear();
  untouched_ = extents_.size();
}

// Returns the extent that holds the entry, or else the next one.
std::deque<LogFiles::Extent>::const_iterator LogFiles::extentOf(std::uint64_t index) const {
  return std::partition_point(extents_.begin(), extents_.end(),
                              [index](const Extent& extent) { return extent.last < index; });
}

LogFiles::SegmentPtr LogFiles::oldestNeeded() const {
  const auto first = extentOf(end_.base + 1);
  return first == extents_.end() ? live_.back() : first->segment;
}

// Frees the segments that have only compacted entries (README.md, "The log in files"). A start reads from the
// segment that the newest commit names. So a commit that names a later one must be durable before the older
// ones are overwritten or deleted.
void LogFiles::release(std::uint64_t step) {
  const SegmentPtr needed = oldestNeeded();
  begin(step);
  try {
    put(FrameKind::Commit, needed->use.number, end_.last, {});
    writeAndSync();
  } catch (...) {
    rollback();
    throw;
  }
  extents_.erase(extents_.begin(), extentOf(end_.base + 1));
  const auto firstKept = std::find(live_.begin(), live_.end(), needed);
  free_.insert(free_.end(), live_.begin(), firstKept);
  live_.erase(live_.begin(), firstKept);
  end_.segments = live_.size();
  begin(step);
  removeExcess();
}

std::string LogFiles::bytesOf(const Extent& extent) const {
  const std::uint64_t size = sizeof(Frame) + extent.size;
  for (const Write& write : writes_)
    if (write.segment == extent.segment && extent.offset >= write.offset)
      return write.bytes.substr(extent.offset - write.offset, size);
  return extent.segment->file.read(extent.offset, size);
}

std::unique_ptr<LogSlice> LogFiles::read(std::uint64_t lo, std::uint64_t hi, std::uint64_t maxBytes) {
  auto slice = std::make_unique<LogSlice>();
  std::uint64_t next = lo, bytes = 0;
  bool whole = true, full = false;
  for (auto extent = extentOf(lo); whole && !full && next < hi && extent != extents_.end(); ++extent) {
    const std::string& frame = slice->records.emplace_back(bytesOf(*extent));
    std::vector<ck_log_entry> held;
    whole = parseFrame(frame, extent->offset) &&
            readRecords(std::string_view(frame).substr(sizeof(Frame)), extent->first, held);
    for (const ck_log_entry& e : held) {
      if (e.index < next || e.index > extent->last) continue;
      full = e.index >= hi || (next != lo && bytes + e.data.size > maxBytes);
      if (full) break;
      slice->entries.push_back(e);
      bytes += e.data.size;
      ++next;
    }
  }
  if (!whole || next == lo)
    throw Error(CK_CORRUPT, "log entry " + std::to_string(next) + " is damaged or missing");
  return slice;
}

}  // namespace clusterkit::sqlite
