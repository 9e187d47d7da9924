// Pads WAL files with zeros ahead of their records. A sync of a file that has grown also waits for the file
// system's journal; a sync of overwritten blocks does not. RocksDB's reader skips the zeros. RocksDB's own
// solution, recycle_log_file_num, is disabled in the recovery mode that the store needs.
#pragma once

#include <rocksdb/file_system.h>

#include <memory>

namespace clusterkit::rocks {

// Wraps `files` so that each new file named *.log is padded.
std::shared_ptr<rocksdb::FileSystem> withPaddedWal(const std::shared_ptr<rocksdb::FileSystem>& files);

}  // namespace clusterkit::rocks
