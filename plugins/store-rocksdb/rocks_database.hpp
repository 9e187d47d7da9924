// Implements the four functions of KeyValueDatabase on RocksDB.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/options.h>

#include <clusterkit/key_value/database.hpp>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string_view>

namespace clusterkit::rocks {

class FirstFailure;

// For one thread at a time. A failure of RocksDB throws Error with CK_NO_SPACE for a full disk or quota,
// CK_CORRUPT for damage, and otherwise CK_IO. After a failed write, the next write reopens the database.
class RocksDatabase : public KeyValueDatabase {
 public:
  static constexpr ck_option options[] = {
      option("memory", CK_TYPE_SIZE, "32MiB",
             "bytes for RocksDB's memtables, block cache and buffers together", 256 * 1024,
             std::int64_t{1} << 34),
      endOfOptions};

  explicit RocksDatabase(const Setup& setup);

  void open(const std::filesystem::path& directory) override;
  void write(const Changes& changes) override;
  void scan(std::string_view from, std::string_view to, const Visitor& each) override;
  void close() noexcept override;

 private:
  enum class Access { createIfMissing, readWrite, readOnly };

  rocksdb::Status openFor(Access access);
  void reopenAfterFullDisk(std::uint64_t batchBytes);
  rocksdb::Status probeRoom(std::uint64_t bytes);

  const std::uint64_t memory_;
  const std::shared_ptr<rocksdb::Logger> infoLog_;
  std::filesystem::path directory_;
  std::unique_ptr<rocksdb::Env> environment_;
  std::shared_ptr<FirstFailure> failure_;  // The listener of `db_`.
  std::unique_ptr<rocksdb::DB> db_;
  rocksdb::SequenceNumber written_ = 0;  // The last sequence number that write() has reported as durable.
  bool mustReopen_ = false;
};

}  // namespace clusterkit::rocks
