#include "tuning.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/table.h>
#include <rocksdb/version.h>

#include <algorithm>
#include <clusterkit/key_value/records.hpp>

namespace clusterkit::rocks {

namespace {

constexpr std::uint64_t mebibyte = 1024 * 1024;

void setDurability(rocksdb::Options& options) {
  options.paranoid_checks = true;
#if ROCKSDB_MAJOR < 9  // Later versions do this by default, and 10.2 removes the option.
  options.fail_if_options_file_error = true;
#endif
  // A power loss may tear any sector of the last record, and the stricter modes would then refuse to open.
  // This mode also silently drops everything after real damage; the SDK's high-water mark detects that.
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kPointInTimeRecovery;
  // Every open writes what the WAL shows to a new file. After a failed sync the kernel's cache may show bytes
  // that no later sync would write.
  options.avoid_flush_during_recovery = false;
  options.max_bgerror_resume_count = 0;
}

// Three quarters for memtables, an eighth for the cache, and the rest for flushes and compactions.
void setMemory(rocksdb::Options& options, std::uint64_t memory) {
  options.write_buffer_size = memory / 4;
  options.max_write_buffer_number = 3;
  options.writable_file_max_buffer_size = std::clamp(memory / 32, mebibyte / 16, mebibyte);
  options.max_open_files = 128;
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = rocksdb::NewLRUCache(memory / 8, 0);
  table.cache_index_and_filter_blocks = true;
  table.block_size = 32 * 1024;  // reads are scans
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
}

// Small levels, so that a range tombstone soon meets the entries that it erases.
void setFiles(rocksdb::Options& options) {
  options.compression = rocksdb::kNoCompression;
  options.level_compaction_dynamic_level_bytes = true;
  options.target_file_size_base = options.write_buffer_size;
  options.max_bytes_for_level_base = 4 * options.write_buffer_size;
  options.max_manifest_file_size = 4 * mebibyte;
  options.allow_fallocate = false;  // it would take megabytes of a disk that is nearly full
  // The chunks of snapshots go to blob files, which no compaction copies. Named values are too small for
  // that, so none of them keeps a blob file alive.
  options.enable_blob_files = true;
  options.min_blob_size = key_value::chunkBytes / 2;
}

void setThreads(rocksdb::Options& options) {
  options.max_background_jobs = 2;
  options.max_file_opening_threads = 1;
  options.allow_concurrent_memtable_write = false;
  options.enable_write_thread_adaptive_yield = false;
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
}

}  // namespace

rocksdb::Options optionsForLog(std::uint64_t memory) {
  rocksdb::Options options;
  setDurability(options);
  setMemory(options, memory);
  setFiles(options);
  setThreads(options);
  return options;
}

}  // namespace clusterkit::rocks
