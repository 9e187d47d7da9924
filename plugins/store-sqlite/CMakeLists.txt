include(Sqlite)
find_package(LibLZMA REQUIRED)

# Everything but the entry, so that the tests can reach the parts.
add_library(store_sqlite_parts STATIC
  database.cpp file.cpp high_water.cpp journal.cpp journal_open.cpp journal_upgrade.cpp log_files.cpp
  log_files_pool.cpp log_files_scan.cpp log_frames.cpp log_records.cpp log_table.cpp recovery.cpp segment.cpp
  snapshot_database.cpp snapshot_files.cpp sqlite_store.cpp sqlite_store_snapshots.cpp state_tables.cpp writer.cpp)
target_include_directories(store_sqlite_parts PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_compile_options(store_sqlite_parts PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-gnu-unique>)
target_link_libraries(store_sqlite_parts PUBLIC ClusterKit::headers ${CLUSTERKIT_SQLITE_TARGET} Threads::Threads
  PRIVATE LibLZMA::LibLZMA clusterkit_os clusterkit_warnings)

clusterkit_add_plugin(store-sqlite KIND store SOURCES plugin.cpp LIBRARIES store_sqlite_parts clusterkit_warnings)
