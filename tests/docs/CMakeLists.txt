# The programs that pages build, from the blocks of the pages. Here find_package finds the library in the tree.
set(ClusterKit_DIR ${CMAKE_CURRENT_BINARY_DIR}/package)
file(WRITE ${ClusterKit_DIR}/ClusterKitConfig.cmake "")

function(program_of_page page)
  set(source ${CMAKE_SOURCE_DIR}/docs/${page}.md)
  set(program ${CMAKE_CURRENT_BINARY_DIR}/${page})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${source})
  execute_process(COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/code_blocks ${source} ${program} COMMAND_ERROR_IS_FATAL ANY)
  set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${program})
  add_subdirectory(${program} ${program}/build)
endfunction()
program_of_page(sharded-stores)
program_of_page(library)

# The snippets of docs/plugins.md are parts of plugins, so they are compiled and not linked.
set(page ${CMAKE_SOURCE_DIR}/docs/plugins.md)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${page})
execute_process(COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/code_blocks ${page} ${CMAKE_CURRENT_BINARY_DIR}/plugins COMMAND_ERROR_IS_FATAL ANY)
file(GLOB snippets ${CMAKE_CURRENT_BINARY_DIR}/plugins/*.cpp)
add_library(docs_plugin_snippets OBJECT ${snippets})
target_link_libraries(docs_plugin_snippets PRIVATE ClusterKit::headers clusterkit_warnings)
set_target_properties(docs_plugin_snippets PROPERTIES UNITY_BUILD OFF)

set(page ${CMAKE_SOURCE_DIR}/docs/workers.md)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${page})
execute_process(COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/code_blocks ${page} ${CMAKE_CURRENT_BINARY_DIR}/workers COMMAND_ERROR_IS_FATAL ANY)
add_library(docs_worker OBJECT ${CMAKE_CURRENT_BINARY_DIR}/workers/mail_worker.cpp)
target_link_libraries(docs_worker PRIVATE ClusterKit::headers clusterkit_warnings)

add_test(NAME docs_ownership COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_ownership ${CMAKE_CURRENT_BINARY_DIR}/sharded-stores)
set_tests_properties(docs_ownership PROPERTIES LABELS e2e TIMEOUT 120)

# The table of events in docs/reference/logs.md against the sources, and the program that makes it.
add_test(NAME docs_log_table COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/log_table.py)
add_test(NAME docs_log_table_reader COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/log_table_test.py)
set_tests_properties(docs_log_table docs_log_table_reader PROPERTIES LABELS unit TIMEOUT 120)

# The commands of README.md and docs/.
add_test(NAME docs_pages COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_pages ${CMAKE_BINARY_DIR}/bin)
set_tests_properties(docs_pages PROPERTIES LABELS e2e TIMEOUT 480 SKIP_RETURN_CODE 77)
