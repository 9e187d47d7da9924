# The stores' files are found where the build puts plugins.
add_library(store_under_test STATIC store_under_test.cpp)
clusterkit_precompile(store_under_test)
target_link_libraries(store_under_test PUBLIC contract_support PRIVATE clusterkit_warnings)
target_compile_definitions(store_under_test PRIVATE CLUSTERKIT_PLUGINS="${CLUSTERKIT_PLUGIN_DIR}")

# Stores whose libraries may be missing. The example lies apart, so that no daemon of this build finds it by itself.
find_library(LMDB_LIBRARY lmdb)
if(LMDB_LIBRARY)
  clusterkit_add_plugin(store-lmdb KIND store SOURCES ${CMAKE_SOURCE_DIR}/examples/store-lmdb/store-lmdb.cpp
    LIBRARIES ${LMDB_LIBRARY} Threads::Threads clusterkit_warnings NO_INSTALL)
  cmake_path(REPLACE_FILENAME CLUSTERKIT_PLUGIN_DIR examples OUTPUT_VARIABLE examples)
  set_target_properties(store-lmdb PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${examples})
else()
  clusterkit_leave_out("the tests of the example store" LMDB)
endif()
set(optional_stores "")
foreach(id rocksdb lmdb)
  if(TARGET store-${id})
    string(APPEND optional_stores " ${id}")
    add_dependencies(store_under_test store-${id})
  endif()
endforeach()
target_compile_definitions(store_under_test PRIVATE CLUSTERKIT_OPTIONAL_STORES="${optional_stores}")

clusterkit_test(store_contract_test LABEL contract
  SOURCES log_test.cpp state_test.cpp snapshot_test.cpp lifecycle_test.cpp
  LINK store_under_test)
add_dependencies(store_contract_test store-sqlite store-memory)
