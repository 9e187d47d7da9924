// WAL files that are written with zeros ahead of their records. The sync of a file that has grown also waits
// for the file system's journal; a sync of blocks that are written over does not. RocksDB's reader passes over
// the zeros. Its own way, recycle_log_file_num, is switched off in the recovery mode that a log needs.
#pragma once

#include <rocksdb/file_system.h>

#include <memory>

namespace clusterkit::rocks {

std::shared_ptr<rocksdb::FileSystem> withPaddedWal(const std::shared_ptr<rocksdb::FileSystem>& files);

}  // namespace clusterkit::rocks
