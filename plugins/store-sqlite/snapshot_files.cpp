#include "snapshot_files.hpp"

#include <lzma.h>

#include <algorithm>
#include <array>
#include <cstdio>

namespace clusterkit::sqlite {

namespace {

constexpr std::uint64_t readSize = 256 << 10;  // stays in the processor's cache
// Synced in slices, so that the log's own sync never waits for a whole snapshot.
constexpr std::uint64_t syncSlice = 8 << 20;
constexpr std::string_view incomingPrefix = "incoming-";

// The same as Crc64, several times as fast where the processor multiplies without carry.
std::uint64_t checksumWith(std::uint64_t before, std::string_view bytes) {
  return lzma_crc64(reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size(), before);
}

// These two recognize only the names that the store gives. Any other file is the user's.
bool isSnapshot(const std::filesystem::path& path) {
  constexpr std::size_t digits = 16;
  std::string stem = path.stem().string();
  return (path.extension() == ".snap" || path.extension() == ".db") && stem.size() == 2 * digits + 1 &&
         stem[digits] == '-' && stem.erase(digits, 1).find_first_not_of("0123456789abcdef") == stem.npos;
}

bool isIncoming(const std::filesystem::path& path) {
  const std::string stem = path.stem().string();
  return path.extension() == ".tmp" && stem.starts_with(incomingPrefix) && stem != incomingPrefix &&
         stem.find_first_not_of("0123456789", incomingPrefix.size()) == stem.npos;
}

}  // namespace

SnapshotReader::SnapshotReader(const std::filesystem::path& path, SnapshotForm form, const SnapshotRow& row) {
  if (form == SnapshotForm::database)
    database_ = std::make_unique<SnapshotDatabaseReader>(path);
  else
    bare_ = File(path, File::Mode::readOnly);
  std::uint64_t size = 0, checksum = 0;
  for (std::string part; !(part = read(size, readSize)).empty(); size += part.size())
    checksum = checksumWith(checksum, part);
  if (size != row.size || checksum != row.checksum || (database_ && !database_->describes(row)))
    throw Error(CK_CORRUPT, "snapshot " + path.string() + " is damaged: its size or checksum differs");
}

std::string SnapshotReader::read(std::uint64_t offset, std::uint64_t max) {
  return database_ ? database_->read(offset, max) : bare_.read(offset, max);
}

// If both exist, the bare file is from an earlier attempt that failed.
SnapshotForm SnapshotFolder::formOf(const SnapshotRow& row) const {
  const bool isDatabase = std::filesystem::exists(fileOf(row, SnapshotForm::database));
  return isDatabase ? SnapshotForm::database : SnapshotForm::bare;
}

std::filesystem::path SnapshotFolder::fileOf(const SnapshotRow& row, SnapshotForm form) const {
  std::array<char, 48> name{};
  std::snprintf(name.data(), name.size(), "%016llx-%016llx.%s", static_cast<unsigned long long>(row.index),
                static_cast<unsigned long long>(row.term), form == SnapshotForm::database ? "db" : "snap");
  return path_ / name.data();
}

std::filesystem::path SnapshotFolder::incomingFile(std::uint64_t handle) const {
  return path_ / (std::string(incomingPrefix) + std::to_string(handle) + ".tmp");
}

SnapshotReader SnapshotFolder::openVerified(const SnapshotRow& row) const {
  const auto path = fileOf(row);
  if (!std::filesystem::exists(path)) throw Error(CK_CORRUPT, "snapshot " + path.string() + " is missing");
  return {path, formOf(row), row};
}

void SnapshotFolder::setAside(const SnapshotRow& row) const {
  const auto path = fileOf(row);
  if (!std::filesystem::exists(path)) return;
  renameFile(path, path.string() + ".damaged");
  syncFolder(path_);
}

bool SnapshotFolder::isEmpty() const {
  const std::filesystem::directory_iterator files(path_);
  return std::none_of(begin(files), end(files), [](const auto& file) { return isSnapshot(file.path()); });
}

void SnapshotFolder::keepOnly(const std::vector<SnapshotRow>& rows) const {
  bool removed = false;
  for (const auto& file : std::filesystem::directory_iterator(path_)) {
    const bool known =
        std::any_of(rows.begin(), rows.end(), [&](const SnapshotRow& r) { return fileOf(r) == file.path(); });
    if (known || (!isSnapshot(file.path()) && !isIncoming(file.path()))) continue;
    removeFile(file.path());
    removed = true;
  }
  if (removed) syncFolder(path_);
}

IncomingSnapshot::IncomingSnapshot(const SnapshotFolder& folder, std::uint64_t handle,
                                   const ck_snap_meta& announced)
    : folder_(folder),
      path_(folder.incomingFile(handle)),
      row_{announced.index, announced.term, 0, 0, std::string(view(announced.config))},
      announcedSize_(announced.total_size),
      announcedChecksum_(announced.checksum) {}

IncomingSnapshot::~IncomingSnapshot() { discard(); }

void IncomingSnapshot::discard() noexcept {
  if (!file_.isOpen()) return;
  database_.reset();
  file_.close();
  std::remove(path_.c_str());  // what stays in spite of that is removed at the next open
}

template <class F>
void IncomingSnapshot::guarded(F&& work) {
  if (failure_) throw *failure_;
  try {
    work();
  } catch (const Error& e) {
    failure_ = e;
    discard();  // at once, because a full disk needs the room
    throw;
  }
}

void IncomingSnapshot::openFile() {
  if (file_.isOpen()) return;
  file_ = File(path_, File::Mode::createOrTruncate);
  database_.emplace(path_);
}

void IncomingSnapshot::verify() const try {
  const SnapshotReader verified(path_, SnapshotForm::database, row_);
} catch (const Error& e) {
  if (e.status() != CK_CORRUPT) throw;
  throw Error(CK_IO, "the disk does not give back what was written to " + path_.string());
}

void IncomingSnapshot::write(std::string_view chunk) {
  guarded([&] {
    openFile();
    database_->append(chunk);
    row_.checksum = checksumWith(row_.checksum, chunk);
    row_.size += chunk.size();
    unsynced_ += chunk.size();
    if (unsynced_ >= syncSlice) {
      file_.sync();
      unsynced_ = 0;
    }
  });
}

const SnapshotRow& IncomingSnapshot::finish() {
  guarded([&] {
    openFile();
    if (announcedSize_ != 0 && announcedSize_ != row_.size)
      throw Error(CK_INVALID, "the snapshot has " + std::to_string(row_.size) + " bytes, announced were " +
                                  std::to_string(announcedSize_));
    if (announcedChecksum_ != 0 && announcedChecksum_ != row_.checksum)
      throw Error(CK_CORRUPT, "the snapshot's checksum is not the announced one");
    database_->finish(row_);
    database_.reset();
    file_.sync();
    file_.dropCached();
    verify();
    renameFile(path_, folder_.fileOf(row_, SnapshotForm::database));
    file_.close();
    syncFolder(folder_.path());
  });
  return row_;
}

}  // namespace clusterkit::sqlite
