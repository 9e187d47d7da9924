#include "rocks_database.hpp"

#include <rocksdb/listener.h>
#include <rocksdb/version.h>
#include <rocksdb/write_batch.h>

#include <cerrno>
#include <mutex>
#include <string>
#include <system_error>
#include <utility>

#include "environment.hpp"
#include "info_log.hpp"
#include "tuning.hpp"

namespace clusterkit::rocks {

using rocksdb::Status;

// Records the first failure of a write, flush or compaction. After some failures RocksDB would continue
// without compactions until writes stall for good. After others it would resume by itself, on its own thread.
class FirstFailure : public rocksdb::EventListener {
 public:
  void OnBackgroundError(rocksdb::BackgroundErrorReason, Status* status) override {
    const std::lock_guard lock(mutex_);
    if (first_.ok()) first_ = *status;
  }
  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason, Status, bool* resumes) override {
    *resumes = false;
  }

  Status get() const {
    const std::lock_guard lock(mutex_);
    return first_;
  }

 private:
  mutable std::mutex mutex_;
  Status first_;
};

namespace {

constexpr const char* probeName = "room-probe";

// A Status has no errno, and no code at all for a quota.
int errnoOfFullDisk(const Status& status) {
  for (const int code : {ENOSPC, EDQUOT})
    if (status.ToString().ends_with(std::generic_category().message(code))) return code;
  return status.IsNoSpace() ? ENOSPC : 0;
}

void check(const Status& status) {
  if (status.ok()) return;
  const int full = errnoOfFullDisk(status);
  const bool damaged = status.IsCorruption() || status.IsPathNotFound();
  throw Error(full != 0 ? CK_NO_SPACE : damaged ? CK_CORRUPT : CK_IO, "RocksDB: " + status.ToString(), full);
}

// Without CURRENT, RocksDB would begin a new database among the files, and later remove the tables as unused.
void refuseLostCurrent(const std::filesystem::path& directory) {
  if (!std::filesystem::exists(directory) || std::filesystem::exists(directory / "CURRENT")) return;
  for (const auto& file : std::filesystem::directory_iterator(directory)) {
    const std::filesystem::path kind = file.path().extension();
    if (kind == ".log" || kind == ".sst" || kind == ".blob")
      throw Error(CK_CORRUPT, "RocksDB's file " + (directory.filename() / "CURRENT").string() +
                                  " is missing, so this store is damaged");
  }
}

rocksdb::WriteBatch batchOf(const KeyValueDatabase::Changes& changes) {
  std::size_t size = 0;
  for (const auto& put : changes.puts) size += put.first.size() + put.second.size() + 16;
  rocksdb::WriteBatch batch(size);
  for (const KeyValueDatabase::Range& range : changes.erased) {
    // Every range tombstone in a memtable slows its reads, so a single key gets a plain one.
    const bool oneKey = range.to == range.from + '\0';
    check(oneKey ? batch.Delete(range.from) : batch.DeleteRange(range.from, range.to));
  }
  for (const auto& put : changes.puts) check(batch.Put(put.first, put.second));
  return batch;
}

}  // namespace

RocksDatabase::RocksDatabase(const Setup& setup)
    : memory_(setup.config.size("memory")), infoLog_(makeInfoLog(setup.host)) {}

void RocksDatabase::open(const std::filesystem::path& directory) {
  directory_ = directory;
  refuseLostCurrent(directory_);
  std::filesystem::remove(directory_ / probeName);
  environment_ = makeEnvironment();
  check(openFor(Access::createIfMissing));
  check(db_->VerifyChecksum());  // Covers erased data too: its damage would stop a compaction.
}

Status RocksDatabase::openFor(Access access) {
  db_.reset();
  failure_ = std::make_shared<FirstFailure>();
  rocksdb::Options settings = optionsForLog(memory_);
  settings.create_if_missing = access == Access::createIfMissing;
  settings.env = environment_.get();
  settings.info_log = infoLog_;
  settings.listeners.push_back(failure_);
#if ROCKSDB_MAJOR < 11
  rocksdb::DB* db = nullptr;
#else
  std::unique_ptr<rocksdb::DB> db;
#endif
  Status status = access != Access::readOnly ? rocksdb::DB::Open(settings, directory_, &db)
                                             : rocksdb::DB::OpenForReadOnly(settings, directory_, &db);
  db_ = std::unique_ptr<rocksdb::DB>(std::exchange(db, nullptr));
  return status;
}

void RocksDatabase::write(const Changes& changes) {
  rocksdb::WriteBatch batch = batchOf(changes);
  if (mustReopen_) reopenAfterFullDisk(batch.GetDataSize());
  rocksdb::WriteOptions synced;
  synced.sync = true;
  Status status = failure_->get();
  if (status.ok()) status = db_->Write(synced, &batch);
  if (status.ok()) {
    written_ = db_->GetLatestSequenceNumber();
    return;
  }
  if (const Status cause = failure_->get(); !cause.ok()) status = cause;
  mustReopen_ = true;
  check(status);
}

// DB::Resume refuses after some failures, while reopening recovers from all of them. Until reopening can
// succeed, the stopped database serves the reads.
void RocksDatabase::reopenAfterFullDisk(std::uint64_t batchBytes) {
  std::uint64_t unflushed = 0;
  if (db_) db_->GetIntProperty(rocksdb::DB::Properties::kCurSizeAllMemTables, &unflushed);
  check(probeRoom(unflushed + batchBytes));
  if (const Status status = openFor(Access::readWrite); !status.ok()) {
    if (errnoOfFullDisk(status) != 0) check(openFor(Access::readOnly));
    check(status);
  }
  if (db_->GetLatestSequenceNumber() < written_)
    throw Error(CK_CORRUPT, "RocksDB has lost acknowledged writes while the disk was full");
  mustReopen_ = false;
}

// Tests for space by writing a file, because the free space of a disk does not show a quota. Simply trying to
// open the database would leave files behind when it fails.
Status RocksDatabase::probeRoom(std::uint64_t bytes) {
  // One block more than `bytes` needs is written, for the manifest and the padding.
  const std::string zeros(512 * 1024, '\0');
  std::unique_ptr<rocksdb::WritableFile> file;
  Status status = environment_->NewWritableFile(directory_ / probeName, &file, rocksdb::EnvOptions());
  for (std::uint64_t size = 0; status.ok() && size < bytes + zeros.size(); size += zeros.size())
    status = file->Append(zeros);
  file.reset();
  std::filesystem::remove(directory_ / probeName);
  return status;
}

void RocksDatabase::scan(std::string_view from, std::string_view to, const Visitor& each) {
  if (!db_) check(openFor(Access::readOnly));
  const rocksdb::Slice end(to);
  rocksdb::ReadOptions reading;
  reading.iterate_upper_bound = &end;
  const std::unique_ptr<rocksdb::Iterator> at(db_->NewIterator(reading));
  at->Seek(from);
  while (at->Valid() && each(at->key().ToStringView(), at->value().ToStringView())) at->Next();
  check(at->status());
}

void RocksDatabase::close() noexcept {
  db_.reset();
  environment_.reset();
}

}  // namespace clusterkit::rocks
