#include "snapshot_database.hpp"

#include <algorithm>
#include <memory>

#include "file.hpp"

namespace clusterkit::sqlite {

namespace {

constexpr std::size_t kMaxChunkBytes = 256 << 10;
constexpr int kSnapshotApplicationId = 0x436B536E;  // "CkSn"
// Most pages are used only once.
constexpr const char* kSmallCache = "PRAGMA cache_size=-512";

// Appends up to `max` bytes of a chunk, and returns their number. Selecting the column would copy the whole
// chunk once more.
std::size_t appendChunk(std::string& bytes, Database& db, std::uint64_t start, std::uint64_t skipped,
                        std::uint64_t max) {
  sqlite3_blob* blob = nullptr;
  const auto key = static_cast<sqlite3_int64>(start);
  if (sqlite3_blob_open(db.handle(), "main", "chunk", "bytes", key, 0, &blob) != SQLITE_OK)
    db.fail("cannot read");
  const std::unique_ptr<sqlite3_blob, int (*)(sqlite3_blob*)> owned(blob, sqlite3_blob_close);
  const auto size = static_cast<std::uint64_t>(sqlite3_blob_bytes(blob));
  if (skipped >= size) return 0;
  const std::size_t count = std::min(max, size - skipped), end = bytes.size();
  bytes.resize(end + count);
  if (sqlite3_blob_read(blob, &bytes[end], static_cast<int>(count), static_cast<int>(skipped)) != SQLITE_OK)
    db.fail("cannot read");
  return count;
}

}  // namespace

SnapshotDatabaseWriter::SnapshotDatabaseWriter(const std::filesystem::path& path) : db_(path) {
  db_.setPragma("page_size", "65536", "65536");  // Each page costs a system call.
  db_.setPragma("journal_mode", "OFF", "off");
  db_.setPragma("synchronous", "OFF", "0");
  db_.run(kSmallCache);
  db_.begin();
  db_.run("PRAGMA application_id=" + std::to_string(kSnapshotApplicationId));
  db_.run(
      "CREATE TABLE snapshot(last_index INTEGER NOT NULL, term INTEGER NOT NULL, members BLOB NOT NULL,"
      " size INTEGER NOT NULL, checksum INTEGER NOT NULL);"
      "CREATE TABLE chunk(start INTEGER PRIMARY KEY, bytes BLOB NOT NULL)");
}

void SnapshotDatabaseWriter::append(std::string_view bytes) {
  while (!bytes.empty()) {
    const std::string_view part = bytes.substr(0, kMaxChunkBytes - chunk_.size());
    chunk_.append(part);
    bytes.remove_prefix(part.size());
    if (chunk_.size() == kMaxChunkBytes) insertChunk();
  }
}

void SnapshotDatabaseWriter::insertChunk() {
  Statement insert(db_, "INSERT INTO chunk VALUES(?,?)");
  insert.bind(chunkStart_, std::string_view(chunk_)).run();
  chunkStart_ += chunk_.size();
  chunk_.clear();
}

void SnapshotDatabaseWriter::finish(const SnapshotRow& row) {
  if (!chunk_.empty()) insertChunk();
  Statement insert(db_, "INSERT INTO snapshot VALUES(?,?,?,?,?)");
  insert.bind(row.index, row.term, std::string_view(row.config), row.size, row.checksum).run();
  db_.commit();
}

SnapshotDatabaseReader::SnapshotDatabaseReader(const std::filesystem::path& path)
    : db_(path, Database::Mode::immutable) {
  try {
    db_.run("PRAGMA cell_size_check=ON; PRAGMA trusted_schema=OFF");
    db_.run(kSmallCache);
  } catch (const Error& error) {
    fail(error);
  }
}

bool SnapshotDatabaseReader::describes(const SnapshotRow& row) try {
  Statement select(db_, "SELECT 1 FROM snapshot WHERE (last_index,term,members,size,checksum)=(?,?,?,?,?)");
  return select.bind(row.index, row.term, std::string_view(row.config), row.size, row.checksum).step();
} catch (const Error& error) {
  fail(error);
}

std::string SnapshotDatabaseReader::read(std::uint64_t offset, std::uint64_t max) try {
  Statement select(db_, "SELECT start FROM chunk WHERE start<=? ORDER BY start DESC LIMIT 1");
  std::string bytes;
  bytes.reserve(max);
  while (bytes.size() < max && select.bind(offset + bytes.size()).step()) {
    const std::uint64_t start = select.number(0);
    if (appendChunk(bytes, db_, start, offset + bytes.size() - start, max - bytes.size()) == 0) break;
  }
  return bytes;
} catch (const Error& error) {
  fail(error);
}

void SnapshotDatabaseReader::fail(const Error& error) const {
  // SQLite reports EIO as corruption, but the file may be intact, and must not be set aside.
  if (const int reason = db_.lastSystemError(); reason != 0)
    throw Error(CK_IO, "cannot read " + db_.path().string() + ": " + systemReason(reason), reason);
  // With a damaged schema, SQLite refuses the statements.
  if (error.status() == CK_INTERNAL) throw Error(CK_CORRUPT, error.what());
  throw error;
}

}  // namespace clusterkit::sqlite
