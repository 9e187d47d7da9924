// RocksDB's options for a log: one writer, ascending keys, and short-lived data.
#pragma once

#include <rocksdb/options.h>

#include <cstdint>

namespace clusterkit::rocks {

// `memory` is the total number of bytes for memtables, the cache and the buffers of background jobs.
rocksdb::Options optionsForLog(std::uint64_t memory);

}  // namespace clusterkit::rocks
