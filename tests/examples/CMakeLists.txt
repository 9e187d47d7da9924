# The examples built in the tree, with its warnings, to be driven; tests/package builds them as their authors would.
set(CLUSTERKIT_PLUGIN_DIR ${CMAKE_CURRENT_BINARY_DIR})
foreach(plugin sink-file.cpp sink-file-c.c)
  get_filename_component(name ${plugin} NAME_WE)
  clusterkit_add_plugin(${name} KIND sink SOURCES ${CMAKE_SOURCE_DIR}/examples/${name}/${plugin}
    LIBRARIES clusterkit_warnings NO_INSTALL)
endforeach()

# tests/real-clients runs it.
find_package(PostgreSQL QUIET)
if(PostgreSQL_FOUND)
  clusterkit_add_plugin(sink-postgres KIND sink SOURCES ${CMAKE_SOURCE_DIR}/examples/sink-postgres/sink-postgres.cpp
    LIBRARIES PostgreSQL::PostgreSQL clusterkit_warnings NO_INSTALL)
endif()

clusterkit_test(examples_test LABEL unit SOURCES sink_file_test.cpp LINK contract_support)
target_compile_definitions(examples_test PRIVATE CLUSTERKIT_EXAMPLES="${CMAKE_CURRENT_BINARY_DIR}")
add_dependencies(examples_test sink-file sink-file-c)

file(GLOB custom_data CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/examples/custom-data/*.cpp)
add_executable(custom-data ${custom_data})
target_link_libraries(custom-data PRIVATE ClusterKit::node clusterkit_warnings Poco::Net Poco::JSON)
set_target_properties(custom-data PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/examples)
add_test(NAME examples_custom_data COMMAND ${CMAKE_SOURCE_DIR}/examples/custom-data/run.sh 30 ${CMAKE_BINARY_DIR})
# Their ports lie in the same ranges, so one at a time.
set_tests_properties(examples_custom_data PROPERTIES LABELS e2e TIMEOUT 120 RESOURCE_LOCK example_ports)

add_executable(owners ${CMAKE_SOURCE_DIR}/examples/client/main.cpp)
target_link_libraries(owners PRIVATE ClusterKit::client clusterkit_warnings)
set_target_properties(owners PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/examples)

file(GLOB kv CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/examples/kv/*.cpp)
add_executable(kv ${kv})
target_link_libraries(kv PRIVATE ClusterKit::node clusterkit_warnings Poco::Net Poco::JSON)
set_target_properties(kv PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/examples)

file(GLOB kv_load CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/examples/kv/load/*.cpp)
add_executable(kv-load ${kv_load})
target_link_libraries(kv-load PRIVATE ClusterKit::node clusterkit_warnings Poco::Net Poco::JSON)
set_target_properties(kv-load PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/examples)
foreach(mode server sync)
  add_test(NAME examples_kv_${mode} COMMAND ${CMAKE_SOURCE_DIR}/examples/kv/run.sh ${mode} 3 50 ${CMAKE_BINARY_DIR})
  set_tests_properties(examples_kv_${mode} PROPERTIES LABELS e2e TIMEOUT 480 RESOURCE_LOCK example_ports
    ENVIRONMENT "KV_GRACE=500ms;KV_HEALTH=200ms")
endforeach()

add_test(NAME examples_workers COMMAND ${CMAKE_SOURCE_DIR}/examples/workers/run.sh ${CMAKE_BINARY_DIR})
set_tests_properties(examples_workers PROPERTIES LABELS e2e TIMEOUT 480)

add_test(NAME examples_c_headers COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/c_headers)
add_test(NAME examples_rust_sink COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/rust_sink ${CMAKE_BINARY_DIR}/bin)
set_tests_properties(examples_c_headers examples_rust_sink PROPERTIES LABELS e2e TIMEOUT 240 SKIP_RETURN_CODE 77)

function(clusterkit_check_nodejs result program)
  execute_process(COMMAND ${program} --print process.versions.node OUTPUT_VARIABLE version)
  if(version VERSION_LESS 26)
    set(${result} FALSE PARENT_SCOPE)
  endif()
endfunction()
find_program(NODEJS node VALIDATOR clusterkit_check_nodejs)
# `java File.java` needs the compiler, so a Java runtime alone is not enough.
find_program(JAVA java)
find_program(JAVAC javac)
if(NODEJS AND JAVA AND JAVAC)
  add_test(NAME examples_nodejs_java
    COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/services_test.py ${CMAKE_BINARY_DIR} ${NODEJS} ${JAVA})
  add_test(NAME examples_nodejs_java_reach COMMAND ${CMAKE_SOURCE_DIR}/tests/machines/isolate ${CMAKE_BINARY_DIR}
    ${CMAKE_CURRENT_SOURCE_DIR}/reach_test.py ${NODEJS} ${JAVA} ${JAVAC})
  set_tests_properties(examples_nodejs_java examples_nodejs_java_reach PROPERTIES LABELS e2e TIMEOUT 480 SKIP_RETURN_CODE 77)
else()
  clusterkit_leave_out("the test of examples/nodejs and examples/java" "Node.js 26 and a JDK")
endif()
