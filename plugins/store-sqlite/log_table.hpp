// Reads the log of format 3, which is a table in the database. Each row holds some entries of one batch. It
// carries the number of its transaction, the CRC-64 of all that is in it and a chain hash over all rows
// before it, so that a changed, missing, swapped or left-over row is found. Later formats keep the table
// empty.
#pragma once

#include <memory>

#include "database.hpp"
#include "log.hpp"

namespace clusterkit::sqlite {

class LogTable {
 public:
  static const char* const schema;

  explicit LogTable(Database& db);

  // These work as in LogFiles.
  LogScan scan(LogBase base);
  std::unique_ptr<LogSlice> read(std::uint64_t lo, std::uint64_t hi, std::uint64_t maxBytes);

 private:
  Statement select_;
};

}  // namespace clusterkit::sqlite
