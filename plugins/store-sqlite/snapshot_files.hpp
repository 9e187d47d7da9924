// Each snapshot is a file beside store.db, which has a row for it. A file gets its name only after its bytes
// were synced, read back and found right.
#pragma once

#include <clusterkit/store.h>

#include <memory>
#include <optional>
#include <vector>

#include "file.hpp"
#include "snapshot_database.hpp"
#include "state_tables.hpp"

namespace clusterkit::sqlite {

// "<index>-<term>.db" in hex is a SQLite database. "<index>-<term>.snap" holds the bare bytes, as the formats
// before 6 wrote them, and is only read.
enum class SnapshotForm { bare, database };

// This reads a snapshot of either form, on one thread at a time.
class SnapshotReader {
 public:
  // Reads the whole file, and throws CK_CORRUPT unless it holds the snapshot of `row`.
  SnapshotReader(const std::filesystem::path& path, SnapshotForm form, const SnapshotRow& row);
  // Returns fewer than `max` bytes only at the end.
  std::string read(std::uint64_t offset, std::uint64_t max);

 private:
  File bare_;
  std::unique_ptr<SnapshotDatabaseReader> database_;
};

class SnapshotFolder {
 public:
  explicit SnapshotFolder(std::filesystem::path path) : path_(std::move(path)) {}

  void create() const { makeFolder(path_); }
  bool isEmpty() const;  // of whole snapshots
  std::filesystem::path fileOf(const SnapshotRow& row, SnapshotForm form) const;
  // This looks at the disk to find the form.
  std::filesystem::path fileOf(const SnapshotRow& row) const { return fileOf(row, formOf(row)); }
  std::filesystem::path incomingFile(std::uint64_t handle) const;
  const std::filesystem::path& path() const { return path_; }
  // Opened and checked from the first byte to the last. Throws CK_CORRUPT when size or checksum differ.
  SnapshotReader openVerified(const SnapshotRow& row) const;
  // Puts a damaged file out of the way but keeps it for people to look at.
  void setAside(const SnapshotRow& row) const;
  // Removes unfinished files and snapshots without a row.
  void keepOnly(const std::vector<SnapshotRow>& rows) const;

 private:
  SnapshotForm formOf(const SnapshotRow& row) const;

  std::filesystem::path path_;
};

// A snapshot on its way in. One thread at a time. Its unfinished file goes away with it.
class IncomingSnapshot {
 public:
  IncomingSnapshot(const SnapshotFolder& folder, std::uint64_t handle, const ck_snap_meta& announced);
  IncomingSnapshot(const IncomingSnapshot&) = delete;
  IncomingSnapshot& operator=(const IncomingSnapshot&) = delete;
  ~IncomingSnapshot();

  std::uint64_t index() const { return row_.index; }
  std::uint64_t term() const { return row_.term; }
  // The first failure is kept: after it the snapshot can only be dropped, and every call throws it again.
  void write(std::string_view chunk);
  // Syncs, checks what the disk gives back against what was announced, and gives the file its name.
  const SnapshotRow& finish();

 private:
  template <class F>
  void guarded(F&& work);
  void openFile();
  void verify() const;
  void discard() noexcept;

  const SnapshotFolder folder_;
  const std::filesystem::path path_;
  SnapshotRow row_;
  const std::uint64_t announcedSize_, announcedChecksum_;
  File file_;
  std::optional<SnapshotDatabaseWriter> database_;  // It writes to the same file, and file_ syncs it.
  std::uint64_t unsynced_ = 0;
  std::optional<Error> failure_;
};

}  // namespace clusterkit::sqlite
