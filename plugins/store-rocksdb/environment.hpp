// RocksDB's view of the system, for one open database. The default keeps its threads until the process ends,
// and shares them among all databases; these end with the object.
#pragma once

#include <rocksdb/env.h>

#include <memory>

namespace clusterkit::rocks {

// One thread for flushes and one for compactions, and WAL files that are padded. Must outlive the database.
std::unique_ptr<rocksdb::Env> makeEnvironment();

}  // namespace clusterkit::rocks
