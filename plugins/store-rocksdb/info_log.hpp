// Writes RocksDB's warnings and errors to the node's log, at most ten per minute, instead of a file LOG.
#pragma once

#include <rocksdb/env.h>

#include <clusterkit/plugin.hpp>
#include <memory>

namespace clusterkit::rocks {

// Creates the logger, which is thread-safe.
std::shared_ptr<rocksdb::Logger> makeInfoLog(Host host);

}  // namespace clusterkit::rocks
