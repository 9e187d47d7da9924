find_path(ROCKSDB_INCLUDE_DIR rocksdb/db.h)
find_library(ROCKSDB_LIBRARY rocksdb)
# The thread sanitizer does not see the atomics inside the library, and would report races.
if(NOT ROCKSDB_INCLUDE_DIR OR NOT ROCKSDB_LIBRARY OR CLUSTERKIT_SANITIZE STREQUAL thread)
  clusterkit_leave_out("the plugin store-rocksdb" "RocksDB, and no thread sanitizer")
  return()
endif()

clusterkit_add_plugin(store-rocksdb KIND store NO_INSTALL
  SOURCES environment.cpp info_log.cpp padded_wal.cpp plugin.cpp rocks_database.cpp tuning.cpp
  LIBRARIES ${ROCKSDB_LIBRARY} Threads::Threads clusterkit_warnings)
target_include_directories(store-rocksdb SYSTEM PRIVATE ${ROCKSDB_INCLUDE_DIR})

clusterkit_optional_plugin(store-rocksdb "RocksDB store for ClusterKit
A node with plugins.store = rocksdb keeps its log, vote and snapshots in
RocksDB.")
