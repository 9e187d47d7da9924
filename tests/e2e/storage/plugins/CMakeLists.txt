# Plugins from outside the tree, for the stories of data folders: README.md.
set(CLUSTERKIT_PLUGIN_DIR ${CMAKE_CURRENT_BINARY_DIR}/built)
foreach(id twin loose)
  clusterkit_add_plugin(test_store_${id} KIND store SOURCES other_store.cpp
    LIBRARIES store_sqlite_parts clusterkit_warnings NO_INSTALL)
  target_compile_definitions(test_store_${id} PRIVATE STORE_ID="${id}")
endforeach()
clusterkit_add_plugin(test_consensus_idle KIND consensus SOURCES idle_consensus.cpp LIBRARIES clusterkit_warnings NO_INSTALL)
add_dependencies(e2e_storage_test test_store_twin test_store_loose test_consensus_idle)
target_compile_definitions(e2e_storage_test PRIVATE CLUSTERKIT_OTHER_PLUGINS="${CLUSTERKIT_PLUGIN_DIR}")
target_link_libraries(e2e_storage_test PRIVATE torture_parts)
