// One snapshot as a SQLite database of its own. The table `snapshot` has one row that describes it, and the
// table `chunk` has its bytes, keyed by their offset. Each object is for one thread at a time, and may block
// on the disk. Failures throw clusterkit::Error as in database.hpp.
#pragma once

#include "database.hpp"
#include "state_tables.hpp"

namespace clusterkit::sqlite {

// This fills an existing, empty file in one transaction without a journal. It never syncs. Unless finish()
// has succeeded, the file is not a valid database, and the caller must remove it.
class SnapshotDatabaseWriter {
 public:
  explicit SnapshotDatabaseWriter(const std::filesystem::path& path);

  // Collects the bytes into full chunks, because smaller rows can leave half of each page unused. A later
  // call may therefore report the failure to write them.
  void append(std::string_view bytes);
  void finish(const SnapshotRow& row);

 private:
  void insertChunk();

  Database db_;
  std::string chunk_;
  std::uint64_t chunkStart_ = 0;
};

// This reads a finished file, also after it has been removed. It takes no locks, so it does not conflict with
// an operator's sqlite3. A malformed file throws CK_CORRUPT, but only a checksum finds changed bytes.
class SnapshotDatabaseReader {
 public:
  explicit SnapshotDatabaseReader(const std::filesystem::path& path);

  bool describes(const SnapshotRow& row);
  // Returns fewer than `max` bytes only at the end, or before a missing chunk.
  std::string read(std::uint64_t offset, std::uint64_t max);

 private:
  [[noreturn]] void fail(const Error& error) const;

  Database db_;
};

}  // namespace clusterkit::sqlite
