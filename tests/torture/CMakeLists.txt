# Real processes, partitions and kills, judged by the simulation's checker: README.md.
add_library(torture_parts STATIC clients.cpp etcd_nemesis.cpp followers.cpp group_workers.cpp guest.cpp mixed_cluster.cpp nemesis.cpp
  own_network.cpp verdict.cpp worker_journal.cpp)
target_include_directories(torture_parts PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(torture_parts PUBLIC clusterkit_e2e_support linearizability raft_core PRIVATE clusterkit_warnings)

foreach(story torture partition upgrade)
  clusterkit_test(${story}_test LABEL e2e TIMEOUT 300 SOURCES ${story}_test.cpp LINK torture_parts)
  add_dependencies(${story}_test clusterkitd plugins)
endforeach()
clusterkit_test(worker_journal_test LABEL unit SOURCES worker_journal_test.cpp LINK torture_parts)

# scripts/torture --gray
add_library(wrong_clock_preload MODULE wrong_clock_preload.cpp)
target_link_libraries(wrong_clock_preload PRIVATE clusterkit_warnings ${CMAKE_DL_LIBS})
set_target_properties(wrong_clock_preload PROPERTIES
  LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests POSITION_INDEPENDENT_CODE ON)
target_sources(torture_test PRIVATE gray_nemesis.cpp link_faults.cpp liveness.cpp liveness_test.cpp node_probes.cpp)
target_compile_definitions(torture_test PRIVATE
  CLUSTERKIT_FAULTY_DISK="$<TARGET_FILE:faulty_disk_preload>" CLUSTERKIT_WRONG_CLOCK="$<TARGET_FILE_NAME:wrong_clock_preload>")
add_dependencies(torture_test faulty_disk_preload wrong_clock_preload)
