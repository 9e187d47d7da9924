// RocksDB's warnings and errors as lines of the node's log, ten a minute at most. There is no file LOG.
#pragma once

#include <rocksdb/env.h>

#include <clusterkit/plugin.hpp>
#include <memory>

namespace clusterkit::rocks {

std::shared_ptr<rocksdb::Logger> makeInfoLog(Host host);

}  // namespace clusterkit::rocks
