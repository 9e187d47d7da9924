# Builds the programs that the manual shows. Here find_package finds the library in the tree.
set(ClusterKit_DIR ${CMAKE_CURRENT_BINARY_DIR}/package)
file(WRITE ${ClusterKit_DIR}/ClusterKitConfig.cmake "")

# Writes the named code blocks of a page to a directory below this one.
function(extract_blocks page directory)
  set(source ${CMAKE_SOURCE_DIR}/docs/${page})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${source})
  execute_process(COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/code_blocks ${source} ${CMAKE_CURRENT_BINARY_DIR}/${directory}
    COMMAND_ERROR_IS_FATAL ANY)
endfunction()

function(build_project source directory)
  set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/${directory})
  add_subdirectory(${source} ${CMAKE_CURRENT_BINARY_DIR}/${directory}/build)
endfunction()

build_project(${CMAKE_SOURCE_DIR}/examples/sharded-store sharded-store)

extract_blocks(develop/cpp.md cpp)
build_project(${CMAKE_CURRENT_BINARY_DIR}/cpp cpp)

# These snippets are parts of plugins, so they are compiled but not linked.
extract_blocks(plugins/sinks.md plugins)
extract_blocks(plugins/write.md plugins)
file(GLOB snippets ${CMAKE_CURRENT_BINARY_DIR}/plugins/*.cpp)
add_library(docs_plugin_snippets OBJECT ${snippets})
target_link_libraries(docs_plugin_snippets PRIVATE ClusterKit::headers clusterkit_warnings)
set_target_properties(docs_plugin_snippets PROPERTIES UNITY_BUILD OFF)

extract_blocks(develop/workers.md workers)
add_library(docs_worker OBJECT ${CMAKE_CURRENT_BINARY_DIR}/workers/mail_worker.cpp)
target_link_libraries(docs_worker PRIVATE ClusterKit::headers clusterkit_warnings)

extract_blocks(develop/testing.md testing)
add_executable(docs_fixture fixtures/uses_fixture.cpp)
target_include_directories(docs_fixture PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/testing)
target_link_libraries(docs_fixture PRIVATE ClusterKit::node ClusterKit::client clusterkit_warnings)
set_target_properties(docs_fixture PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
find_program(GO go)
foreach(language cpp python go)
  if(GO OR NOT language STREQUAL "go")
    add_test(NAME docs_fixture_${language} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/fixtures/run ${CMAKE_BINARY_DIR} ${language})
    set_tests_properties(docs_fixture_${language} PROPERTIES LABELS e2e TIMEOUT 240)
  endif()
endforeach()

add_test(NAME docs_ownership COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_ownership ${CMAKE_CURRENT_BINARY_DIR}/sharded-store)
set_tests_properties(docs_ownership PROPERTIES LABELS e2e TIMEOUT 120)

# The table of events in docs/reference/logs.md against the sources, and the program that makes it.
add_test(NAME docs_log_table COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/log_table.py)
add_test(NAME docs_log_table_reader COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/log_table_test.py)
set_tests_properties(docs_log_table docs_log_table_reader PROPERTIES LABELS unit TIMEOUT 120)

add_test(NAME docs_structure COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/structure_test.py)
add_test(NAME docs_plugin_keys
  COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/plugin_keys.py ${CMAKE_BINARY_DIR}/bin/clusterkitd)
set_tests_properties(docs_structure docs_plugin_keys PROPERTIES LABELS unit TIMEOUT 120)

# What users read: its terms, and the pages that it names.
foreach(name terms named_pages)
  add_test(NAME docs_${name} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(docs_${name} PROPERTIES LABELS unit TIMEOUT 120)
endforeach()

# The commands of README.md and docs/.
add_test(NAME docs_pages COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_pages ${CMAKE_BINARY_DIR}/bin)
set_tests_properties(docs_pages PROPERTIES LABELS e2e TIMEOUT 480 SKIP_RETURN_CODE 77)

add_test(NAME docs_cluster COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_cluster ${CMAKE_BINARY_DIR})
set_tests_properties(docs_cluster PROPERTIES LABELS e2e TIMEOUT 240)
