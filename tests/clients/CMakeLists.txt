add_executable(client_driver driver.cpp driver_recipes.cpp)
target_link_libraries(client_driver PRIVATE ClusterKit::client clusterkit_warnings Poco::JSON)
set_target_properties(client_driver PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

clusterkit_test(clients_stories LABEL e2e TIMEOUT 120
  SOURCES closed_cluster_test.cpp contest.cpp disaster_stories_test.cpp driver_process.cpp failover_stories_test.cpp max_age_stories_test.cpp
    primary_lease_stories_test.cpp queue_stories_test.cpp service_stories_test.cpp values_stories_test.cpp stories_test.cpp
  LINK clusterkit_e2e_support Poco::Net)
target_compile_definitions(clients_stories PRIVATE CLUSTERKIT_CLIENT_DRIVER="$<TARGET_FILE:client_driver>")
add_dependencies(clients_stories client_driver clusterkitd clusterkit_cli plugins)
# Mostly waiting: so each language runs beside the others.
set_tests_properties(clients_stories PROPERTIES ENVIRONMENT "GTEST_FILTER=-*/python:*/asyncio:*/go:Disasters.*")
add_test(NAME clients_stories_disasters COMMAND clients_stories)
set_tests_properties(clients_stories_disasters PROPERTIES LABELS e2e TIMEOUT 480 ENVIRONMENT "GTEST_FILTER=Disasters.*")
add_test(NAME clients_stories_python COMMAND clients_stories)
set_tests_properties(clients_stories_python PROPERTIES LABELS e2e TIMEOUT 480 ENVIRONMENT "GTEST_FILTER=*/python")
add_test(NAME clients_stories_asyncio COMMAND clients_stories)
set_tests_properties(clients_stories_asyncio PROPERTIES LABELS e2e TIMEOUT 480 ENVIRONMENT "GTEST_FILTER=*/asyncio")

add_executable(embedded_driver driver_embedded.cpp)
target_link_libraries(embedded_driver PRIVATE ClusterKit::node clusterkit_warnings Poco::JSON)
set_target_properties(embedded_driver PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

add_executable(clients_shards call_journal.cpp driver_process.cpp shard_stories_test.cpp sharded_service.cpp)
target_link_libraries(clients_shards PRIVATE clusterkit_e2e_support clusterkit_warnings GTest::gmock_main)
target_compile_definitions(clients_shards PRIVATE CLUSTERKIT_CLIENT_DRIVER="$<TARGET_FILE:embedded_driver>")
clusterkit_precompile(clients_shards)
set_target_properties(clients_shards PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
add_dependencies(clients_shards embedded_driver clusterkitd clusterkit_cli plugins)
add_test(NAME clients_shards COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_side_by_side $<TARGET_FILE:clients_shards>)
set_tests_properties(clients_shards PROPERTIES LABELS e2e TIMEOUT 600 COST 80)

# A test sets the clock that counts a suspend forward.
clusterkit_test(clients_forks LABEL e2e SOURCES forks_test.cpp LINK clusterkit_e2e_support ClusterKit::client ClusterKit::node)
target_link_options(clients_forks PRIVATE LINKER:--wrap=clock_gettime)
add_dependencies(clients_forks clusterkitd clusterkit_cli plugins)

add_test(NAME released_tests_runner COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/released_tests_test.py)
set_tests_properties(released_tests_runner PROPERTIES LABELS unit)
