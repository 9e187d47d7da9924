// These types are shared by the log in files (log_files.hpp) and the reader of format 3 (log_table.hpp). A
// step is the number of a transaction.
#pragma once

#include <clusterkit/log_shape.hpp>
#include <clusterkit/store.hpp>
#include <deque>
#include <optional>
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

// What opening a store has found. Everything from the first damage on counts as lost.
struct LogScan {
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

}  // namespace clusterkit::sqlite
