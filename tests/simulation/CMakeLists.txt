# Whole clusters in one thread from a seed: README.md.
clusterkit_test_library(linearizability SOURCES invariants/linearizability.cpp)

clusterkit_glob(parts applications engine gray groups growth migration moves swap world workloads invariants)
list(FILTER parts EXCLUDE REGEX "/linearizability(_test)?.cpp$")
clusterkit_test_library(simulation_parts SOURCES cluster.cpp plan.cpp simulation.cpp ${parts}
  LINK linearizability simulated_loop simulated_stores clusterkit_client clusterkit_controller clusterkit_facade clusterkit_swap clusterkit_application clusterkit_moves raft_core etcd_log)
set_target_properties(simulation_parts PROPERTIES UNITY_BUILD_BATCH_SIZE 42)  # Its directories instantiate the same templates.
target_compile_definitions(simulation_parts PUBLIC
  CLUSTERKIT_CONSENSUS_PLUGIN="${CLUSTERKIT_PLUGIN_DIR}/consensus-raft.so")
add_dependencies(simulation_parts consensus-raft)

# A fifth of a seed's time is malloc, and the daemon allocates by jemalloc too.
if(JEMALLOC_FOUND)
  target_link_libraries(simulation_parts PUBLIC PkgConfig::JEMALLOC)
  target_sources(simulation_parts INTERFACE ${CMAKE_CURRENT_SOURCE_DIR}/allocator.cpp)
endif()

# One program for scripts/sim and for a failure that is run again.
add_executable(clusterkit_sim main.cpp)
target_link_libraries(clusterkit_sim PRIVATE simulation_parts clusterkit_warnings)
set_target_properties(clusterkit_sim PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
clusterkit_precompile_own(simulation_parts ${CMAKE_CURRENT_SOURCE_DIR}/simulation.hpp clusterkit_sim)

add_executable(clusterkit_sim_size EXCLUDE_FROM_ALL size.cpp)
target_link_libraries(clusterkit_sim_size PRIVATE simulation_parts clusterkit_warnings)
set_target_properties(clusterkit_sim_size PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

add_test(NAME simulation_sample COMMAND clusterkit_sim --seeds 6 --seed 5000)
set_tests_properties(simulation_sample PROPERTIES LABELS simulation TIMEOUT 600)

set(usual_seeds 2000)
set(etcd_seeds 240)
if(CLUSTERKIT_SANITIZE)
  set(usual_seeds 20)
  set(etcd_seeds 5)
elseif(CMAKE_BUILD_TYPE STREQUAL "Debug")
  set(usual_seeds 200)
  set(etcd_seeds 24)
endif()
set(CLUSTERKIT_SIM_SEEDS ${usual_seeds} CACHE STRING "Seeds that the simulation_seeds tests run together")
set(shards 2)  # One test for each core. A shard of fewer than 1,000 seeds does not check that every kind of fault occurred.
math(EXPR each "(${CLUSTERKIT_SIM_SEEDS} + ${shards} - 1) / ${shards}")
math(EXPR timeout "900 + ${each}")  # An unoptimized seed takes about a second of CPU time.

clusterkit_test(simulation_test LABEL simulation TIMEOUT ${timeout} SOURCES simulation_test.cpp LINK simulation_parts)
target_compile_definitions(simulation_test PRIVATE CLUSTERKIT_SIM_SEEDS=${each} CLUSTERKIT_SIM_ETCD_SEEDS=${etcd_seeds})
set_tests_properties(simulation_test PROPERTIES ENVIRONMENT GTEST_FILTER=-*Seeds*)
math(EXPR last "${shards} - 1")
foreach(shard RANGE ${last})
  add_test(NAME simulation_seeds_${shard} COMMAND simulation_test --gtest_filter=*Seeds*/${shard})
  set_tests_properties(simulation_seeds_${shard} PROPERTIES LABELS simulation TIMEOUT ${timeout} COST ${each})
endforeach()

clusterkit_test(simulation_parts_test LABEL simulation SOURCES invariants/linearizability_test.cpp cluster_test.cpp
  LINK simulation_parts)
