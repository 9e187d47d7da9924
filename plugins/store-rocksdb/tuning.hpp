// RocksDB's options for a log: one writer, keys that rise, and data that dies young.
#pragma once

#include <rocksdb/options.h>

#include <cstdint>

namespace clusterkit::rocks {

// `memory`: bytes for memtables, cache and the buffers of background jobs together.
rocksdb::Options optionsForLog(std::uint64_t memory);

}  // namespace clusterkit::rocks
