# This plugin's ID is the directory name of a bundled one.
set(CLUSTERKIT_PLUGIN_DIR ${CMAKE_CURRENT_BINARY_DIR}/namesake)
clusterkit_add_plugin(test_store_namesake KIND store SOURCES ../e2e/storage/plugins/other_store.cpp
  LIBRARIES store_sqlite_parts clusterkit_warnings NO_INSTALL)
target_compile_definitions(test_store_namesake PRIVATE STORE_ID="store-sqlite")

find_package(Poco REQUIRED COMPONENTS Net)
add_executable(embedded_kv embedded_kv.cpp)
target_link_libraries(embedded_kv PRIVATE ClusterKit::node clusterkit_warnings Poco::Net)
set_target_properties(embedded_kv PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

foreach(name declared_services growth plugin_names programs routine remedies restore services sinks subjects)
  add_test(NAME operations_${name} COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py ${CMAKE_BINARY_DIR})
  set_tests_properties(operations_${name} PROPERTIES LABELS e2e TIMEOUT 900 COST 100)
  if(CLUSTERKIT_SANITIZE)
    set_tests_properties(operations_${name} PROPERTIES ENVIRONMENT CLUSTERKIT_SANITIZED=1)
  endif()
endforeach()

# tests/clients/go has the entries that need Go.
set(table python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/handlers_test.py ${CMAKE_BINARY_DIR} --busy-machine --rows short)
add_test(NAME operations_handlers_planned COMMAND ${table} --only restart_as_in_the_manual embedded script)
add_test(NAME operations_handlers_failures COMMAND ${table} --only freeze_a_store --only cut_a_node_off embedded script)
set_tests_properties(operations_handlers_planned operations_handlers_failures PROPERTIES LABELS e2e TIMEOUT 900 COST 100)
