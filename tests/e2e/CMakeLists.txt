add_library(clusterkit_e2e_support STATIC support/event_fields.cpp support/test_cluster.cpp)
clusterkit_precompile(clusterkit_e2e_support)
target_include_directories(clusterkit_e2e_support PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_compile_definitions(clusterkit_e2e_support PUBLIC
  CLUSTERKIT_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}" CLUSTERKIT_SOURCE_DIR="${CMAKE_SOURCE_DIR}"
  CLUSTERKIT_BUILD_DIR="${CMAKE_BINARY_DIR}")
find_package(Poco REQUIRED COMPONENTS Foundation JSON)
target_link_libraries(clusterkit_e2e_support
  PUBLIC clusterkit_test_support Poco::JSON Poco::Foundation GTest::gtest GTest::gmock PRIVATE clusterkit_warnings)
target_link_libraries(clusterkit_e2e_support PUBLIC etcd_servers)

# Preloaded into daemons; the tests are told where it is.
add_library(faulty_disk_preload MODULE support/faulty_disk_preload.cpp)
target_link_libraries(faulty_disk_preload PRIVATE clusterkit_warnings ${CMAKE_DL_LIBS})
set_target_properties(faulty_disk_preload PROPERTIES
  LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests POSITION_INDEPENDENT_CODE ON)

include(Sqlite)
foreach(folder api groups hooks membership operation storage)
  clusterkit_test(e2e_${folder}_test LABEL e2e TIMEOUT 300 BY_FILE FOLDERS ${folder} LINK clusterkit_e2e_support)
  add_dependencies(e2e_${folder}_test clusterkitd clusterkit_cli plugins)
endforeach()
target_link_libraries(e2e_api_test PRIVATE clusterkit_http_test_support)
target_link_libraries(e2e_groups_test PRIVATE clusterkit_client test_authority)
target_link_libraries(e2e_hooks_test PRIVATE webhook_receiver)
target_link_libraries(e2e_membership_test PRIVATE clusterkit_base test_authority)
target_link_libraries(e2e_operation_test PRIVATE clusterkit_config test_authority)
target_link_libraries(e2e_storage_test PRIVATE clusterkit_state ${CLUSTERKIT_SQLITE_TARGET})
target_compile_definitions(e2e_storage_test PRIVATE CLUSTERKIT_FAULTY_DISK="$<TARGET_FILE:faulty_disk_preload>")
add_dependencies(e2e_hooks_test test_plugin_counter)
foreach(name unruly unruly-async)
  clusterkit_add_plugin(${name} KIND sink SOURCES hooks/unruly_sink.c LIBRARIES clusterkit_warnings NO_INSTALL)
  set_target_properties(${name} PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/unruly)
  add_dependencies(e2e_hooks_test ${name})
endforeach()
target_compile_definitions(unruly-async PRIVATE ANSWERS_LATER)
target_compile_definitions(e2e_hooks_test PRIVATE CLUSTERKIT_UNRULY_SINKS="$<TARGET_FILE_DIR:unruly>"
  $<$<BOOL:${CLUSTERKIT_SANITIZE}>:CLUSTERKIT_SANITIZED>)
add_dependencies(e2e_storage_test faulty_disk_preload)
add_subdirectory(storage/plugins)
add_subdirectory(etcd)

add_test(NAME e2e_demo COMMAND ${CMAKE_SOURCE_DIR}/scripts/demo ${CMAKE_BINARY_DIR})
set_tests_properties(e2e_demo PROPERTIES LABELS e2e TIMEOUT 180)
