set(simulated_stores ${CMAKE_CURRENT_SOURCE_DIR}/simulated_store.cpp ${CMAKE_CURRENT_SOURCE_DIR}/store_clients.cpp)
clusterkit_test(sharding_test LABEL unit
  SOURCES partition_copies_test.cpp store_handover_test.cpp store_history_test.cpp store_world.cpp store_faults.cpp store_ledger.cpp store_failure_test.cpp store_marks_test.cpp ${simulated_stores}
  LINK clusterkit_sharding linearizability)
if(CMAKE_BUILD_TYPE STREQUAL "Debug" AND NOT CLUSTERKIT_SANITIZE)
  target_compile_options(sharding_test PRIVATE -O2 -g1)  # thousands of seeds
  set_target_properties(sharding_test PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
endif()
