// The log in separate files, named "segment-1" and so on, in one directory. A transaction costs one write and
// one sync. Segments that a compaction has freed are overwritten, so no entry is ever copied.
//
// The newest commit names the segments that are in use (log_frames.hpp). A segment is reused only after a
// commit that no longer names it. That commit is written only when the database is durable without the
// segment.
//
// The log changes in transactions: begin(), any changes in any order, then commit() or rollback(). It is for
// one thread at a time. Failures throw clusterkit::Error.
#pragma once

#include <future>
#include <set>
#include <span>

#include "log.hpp"
#include "log_frames.hpp"
#include "segment.hpp"

namespace clusterkit::sqlite {

// Call scan() or create() first. A short-lived thread (`ck-segment`) creates the next segment in advance.
class LogFiles {
 public:
  enum class Sync : std::uint8_t { Always, Never };

  LogFiles(std::filesystem::path directory, Sync sync, std::uint64_t segmentBytes = Segment::usualSize);
  // Replaces the directory with one that holds a durable, empty log after the index `base`.
  void create(std::uint64_t base, std::uint64_t step);
  // Reads and verifies the log when the store is opened. `base` and `step` are the values from the database.
  // Later writes overwrite a damaged part.
  LogScan scan(LogBase base, std::uint64_t step);
  // Copies what the scan found damaged to a place where an operator can inspect it.
  void keepDamaged();

  void begin(std::uint64_t step);
  void add(const ck_hard_state& hard);
  // Appends entries that continue the log. Consecutive calls of addRecord() must have made them.
  void append(std::span<const ck_log_entry> entries);
  // Removes the entries from index `from` on.
  void truncate(std::uint64_t from);
  // Raises the base to `upto`. The entries at and below the base become waste.
  void compact(std::uint64_t upto);
  // Empties the log. The next entry will have the index `index` + 1.
  void clear(std::uint64_t index);
  // Makes the transaction durable. With `withDatabase` it counts only after the database's own commit, which
  // must follow.
  void commit(bool withDatabase);
  // Undoes the transaction. This also works after commit(), when the database's commit has failed.
  void rollback();

  // Returns whether release() would free space.
  bool hasWaste() const { return live_.size() > 1 && oldestNeeded() != live_.front(); }
  // Lets the space of waste be reused. The database must have recorded the current state of the log, and must
  // not need its WAL for that. Call it between transactions; `step` is the last one.
  void release(std::uint64_t step);

  // Reads the entries in [lo, hi), including those of the open transaction: at least one, and more up to
  // `maxBytes`. Throws Error(CK_CORRUPT) if one is missing or damaged.
  std::unique_ptr<LogSlice> read(std::uint64_t lo, std::uint64_t hi, std::uint64_t maxBytes);

  LogBase base() const { return {end_.base, end_.chain}; }
  std::uint64_t last() const { return end_.last; }  // Equals base().index if the log is empty.
  bool empty() const { return end_.last == end_.base; }

 private:
  using SegmentPtr = std::shared_ptr<Segment>;
  // The location of one frame of entries. Only those up to `last` are valid.
  struct Extent {
    std::uint64_t first = 0, last = 0;
    SegmentPtr segment;
    std::uint64_t offset = 0, size = 0;
  };
  struct Write {
    SegmentPtr segment;
    std::uint64_t offset = 0;
    std::string bytes;
  };
  struct End {
    std::uint64_t base = 0, last = 0;       // As base().index and last().
    std::uint64_t chain = 0, position = 0;  // The checksum of the last frame, and the offset after it.
    std::size_t segments = 0;
  };
  class Replay;  // log_files_scan.cpp

  bool takes(std::uint64_t space) const;
  void put(FrameKind kind, std::uint64_t first, std::uint64_t last, std::string_view body,
           bool withDatabase = false);
  void addToSegment(Frame frame, std::string_view body);
  void enterSegment(std::uint64_t space);
  SegmentPtr freeSegment(std::uint64_t space);
  SegmentPtr takeSpare();
  void giveFile(Segment& segment);
  void prepareSpare();
  void writeAndSync();
  void cut(std::uint64_t from);
  std::deque<Extent>::const_iterator extentOf(std::uint64_t index) const;
  SegmentPtr oldestNeeded() const;
  std::string bytesOf(const Extent& extent) const;
  std::filesystem::path nextPath() { return directory_ / ("segment-" + std::to_string(++lastPath_)); }
  void removeExcess();

  const std::filesystem::path directory_;
  const Sync sync_;
  const std::uint64_t segmentBytes_;
  std::vector<SegmentPtr> live_, free_;  // oldest first
  std::future<SegmentPtr> spare_;        // The segment that is being created in advance.
  std::uint64_t lastNumber_ = 0, lastPath_ = 0;
  std::deque<Extent> extents_;
  std::set<std::filesystem::path> suspects_;  // Files that may hold data that the scan has not reached.

  std::uint64_t step_ = 0;
  End end_, saved_;            // The end now, and before the open transaction.
  std::vector<Write> writes_;  // The pending writes of the open transaction.
  std::string memory_;         // A buffer that the next transaction reuses.
  std::size_t untouched_ = 0;  // The number of leading extents that the open transaction has not changed.
  std::vector<Extent> cut_;    // The extents that followed them, kept for a rollback.
};

}  // namespace clusterkit::sqlite
