// The rocksdb::Env for one open database. The default Env shares its threads among all databases and keeps
// them until the process exits. The threads of this one end with the object.
#pragma once

#include <rocksdb/env.h>

#include <memory>

namespace clusterkit::rocks {

// Creates an Env with one thread for flushes, one for compactions, and padded WAL files. It must outlive the
// database.
std::unique_ptr<rocksdb::Env> makeEnvironment();

}  // namespace clusterkit::rocks
