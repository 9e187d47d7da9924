// Entry of the plugin "rocksdb": the SDK's store on RocksDB.
#include <clusterkit/key_value_store.hpp>

#include "rocks_database.hpp"

using clusterkit::rocks::RocksDatabase;

CK_KEY_VALUE_STORE(RocksDatabase, "rocksdb", CLUSTERKIT_VERSION,
                   "durable log, state and snapshots in RocksDB");
