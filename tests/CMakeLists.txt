find_package(GTest REQUIRED GLOBAL)  # GLOBAL: for cmake/PrecompiledHeaders.cmake

# In optimized tests, GCC reports indexes on paths that an invariant rules out. The preset `separate` keeps the warning for the product.
add_compile_options($<$<AND:$<CXX_COMPILER_ID:GNU>,$<CONFIG:RelWithDebInfo>>:-Wno-array-bounds>)

# clusterkit_glob(VARIABLE folder...): the sources in these folders.
function(clusterkit_glob variable)
  set(found "")
  foreach(folder ${ARGN})
    file(GLOB here CONFIGURE_DEPENDS ${folder}/*.cpp)
    list(APPEND found ${here})
  endforeach()
  set(${variable} ${found} PARENT_SCOPE)
endfunction()

# clusterkit_test_library(NAME SOURCES... FOLDERS... LINK libraries...): what several programs of the tests share.
function(clusterkit_test_library name)
  cmake_parse_arguments(ARG "" "" "SOURCES;FOLDERS;LINK" ${ARGN})
  clusterkit_glob(found ${ARG_FOLDERS})
  add_library(${name} STATIC ${ARG_SOURCES} ${found})
  clusterkit_precompile(${name})
  target_include_directories(${name} PUBLIC ${CMAKE_SOURCE_DIR}/tests)
  target_link_libraries(${name} PUBLIC ${ARG_LINK} PRIVATE clusterkit_warnings)
endfunction()

# clusterkit_test(NAME LABEL unit|contract|e2e SOURCES... FOLDERS... LINK libraries...): one GoogleTest binary, one ctest entry.
# FOLDERS: every *_test.cpp in them, but for the files after EXCEPT.
# OWN_HEADERS: one that stands in for functions of the system's headers, and must not get others' definitions.
# BY_FILE: one ctest entry for each file, LABEL_FILE, so that a failure names its story and ctest runs them side by side.
function(clusterkit_test name)
  cmake_parse_arguments(ARG "OWN_HEADERS;BY_FILE" "LABEL;TIMEOUT" "SOURCES;FOLDERS;EXCEPT;LINK" ${ARGN})
  clusterkit_glob(found ${ARG_FOLDERS})
  list(FILTER found INCLUDE REGEX "_test.cpp$")
  foreach(file ${ARG_EXCEPT})
    list(FILTER found EXCLUDE REGEX "/${file}$")
  endforeach()
  add_executable(${name} ${ARG_SOURCES} ${found})
  target_include_directories(${name} PRIVATE ${CMAKE_SOURCE_DIR}/core ${CMAKE_SOURCE_DIR}/tests)
  target_link_libraries(${name} PRIVATE ClusterKit::headers clusterkit_warnings ${ARG_LINK} GTest::gmock_main)
  if(NOT ARG_OWN_HEADERS)
    clusterkit_precompile(${name})
  endif()
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 120)
  endif()
  math(EXPR ARG_TIMEOUT "${ARG_TIMEOUT} * 4")  # ends what hangs, not what a busy machine or a sanitizer makes slow
  set(entries ${name})
  if(ARG_BY_FILE)
    clusterkit_tests_by_file(entries ${name} ${ARG_LABEL} ${found})
  else()
    add_test(NAME ${name} COMMAND ${name})
  endif()
  set_tests_properties(${entries} PROPERTIES LABELS "${ARG_LABEL}" TIMEOUT ${ARG_TIMEOUT})
endfunction()

# An entry runs the tests that say its file's name (support/only_file.cpp).
function(clusterkit_tests_by_file variable program label)
  target_sources(${program} PRIVATE ${CMAKE_SOURCE_DIR}/tests/support/only_file.cpp)
  set(entries "")
  foreach(file ${ARGN})
    string(REGEX REPLACE ".*/(.*)_test.cpp$" "${label}_\\1" entry ${file})
    cmake_path(GET file FILENAME only)
    add_test(NAME ${entry} COMMAND ${program} --only_file=${only})
    list(APPEND entries ${entry})
  endforeach()
  set(${variable} ${entries} PARENT_SCOPE)
endfunction()

add_subdirectory(support)
add_subdirectory(schema)
add_subdirectory(host/loader/bad_plugins)
include(Core.cmake)
foreach(folder application examples consensus-raft contract cli/kit plugins simulation formats fuzz e2e clients clients/go clients/python torture package debian
               docs openapi operations page image machines monitoring planted real-clients secured swap tidy)
  add_subdirectory(${folder})
endforeach()

add_test(NAME suite_scripts COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/suite/suite_test.py)
set_tests_properties(suite_scripts PROPERTIES LABELS unit TIMEOUT 120)
