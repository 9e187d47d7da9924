// The log of a store: either rows in its database (log_table.hpp), or separate files (log_files.hpp). It is
// for one thread at a time. Failures throw clusterkit::Error.
//
// The log changes in transactions: begin(), any changes in any order, then commit() or rollback(). A step is
// the number of a transaction.
#pragma once

#include <clusterkit/log_shape.hpp>
#include <clusterkit/store.hpp>
#include <deque>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace clusterkit::sqlite {

// What the database records about the log: the index before its first entry, and a checksum that identifies
// the log. For rows, the checksum covers everything before that entry. For files, it is that of the newest
// transaction at the time of recording.
struct LogBase {
  std::uint64_t index = 0, chain = 0;
};

// The result of a read. The data of `entries` points into `records`.
struct LogSlice {
  std::vector<ck_log_entry> entries;
  std::deque<std::string> records;
};

class Log {
 public:
  // What opening a store has found. Everything from the first damage on counts as lost.
  struct Scan {
    LogShape shape;                 // Describes the intact entries.
    std::uint64_t lastStep = 0;     // The newest intact transaction.
    std::uint64_t highestStep = 0;  // The newest transaction, including lost ones.
    std::uint64_t damagedFrom = 0;  // The first lost entry; 0 = none.
    std::uint64_t highestSeen = 0;  // The highest index, including lost entries.
    // The newest hard state and its transaction, if the log keeps hard states itself.
    std::optional<ck_hard_state> hard;
    std::uint64_t hardStep = 0;
    std::uint64_t commit = 0;  // The newest commit index in the intact part.
  };

  virtual ~Log() = default;
  // Returns whether the log changes within the database's transactions. If so, the database records hard
  // states and truncations.
  virtual bool isInDatabase() const = 0;

  // Reads and verifies the log when the store is opened. `base` and `step` are the values from the database.
  virtual Scan scan(LogBase base, std::uint64_t step) = 0;
  // Copies what the scan found damaged to a place where an operator can inspect it, unless it is in the
  // database.
  virtual void keepDamaged() = 0;
  // Removes the damaged part. Call it within the transaction of the repair.
  virtual void removeDamaged() = 0;

  virtual void begin(std::uint64_t step) = 0;
  virtual void add(const ck_hard_state& hard) = 0;
  // Appends entries that continue the log. There must be at least one, and consecutive calls of addRecord()
  // must have made them.
  virtual void append(std::span<const ck_log_entry> entries) = 0;
  // Removes the entries from index `from` on.
  virtual void truncate(std::uint64_t from) = 0;
  // Raises the base to `upto`. The entries at and below the base become waste.
  virtual void compact(std::uint64_t upto) = 0;
  // Empties the log. The next entry will have the index `index` + 1.
  virtual void clear(std::uint64_t index) = 0;
  // Makes the transaction durable. With `withDatabase` it counts only after the database's own commit, which
  // must follow.
  virtual void commit(bool withDatabase) = 0;
  // Undoes the transaction. This also works after commit(), when the database's commit has failed.
  virtual void rollback() = 0;

  // Returns whether release() would free space.
  virtual bool hasWaste() const = 0;
  // Lets the space of waste be reused. The database must have recorded the current state of the log, and must
  // not need its WAL for that. Call it between transactions; `step` is the last one.
  virtual void release(std::uint64_t step) = 0;

  // Reads the entries in [lo, hi), including those of the open transaction: at least one, and more up to
  // `maxBytes`. Throws Error(CK_CORRUPT) if one is missing or damaged.
  virtual std::unique_ptr<LogSlice> read(std::uint64_t lo, std::uint64_t hi, std::uint64_t maxBytes) = 0;

  virtual LogBase base() const = 0;
  virtual std::uint64_t last() const = 0;  // Equals base().index if the log is empty.
  bool empty() const { return last() == base().index; }
};

}  // namespace clusterkit::sqlite
