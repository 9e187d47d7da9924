# Most of a small translation unit is its headers, so targets share precompiled ones. A target gets the standard library, the headers of
# the replicated state if it links them, and GoogleTest if it links that. Builds without unity files get only GoogleTest, because they
# are meant to find missing includes. Nothing is precompiled inside another project.
set(clusterkit_standard_headers <algorithm> <array> <atomic> <charconv> <chrono> <condition_variable> <cstring> <deque> <filesystem>
  <fstream> <functional> <iostream> <list> <map> <memory> <mutex> <optional> <queue> <random> <ranges> <set> <span> <string> <thread>
  <unordered_map> <unordered_set> <variant> <vector>)
set(clusterkit_state_headers ${PROJECT_SOURCE_DIR}/core/cluster/model/state.hpp ${PROJECT_SOURCE_DIR}/core/cluster/model/command.hpp)
set(clusterkit_replication_headers ${PROJECT_SOURCE_DIR}/core/cluster/replication/coordinator.hpp)
set(clusterkit_gtest_headers <gmock/gmock.h> <gtest/gtest.h>)

# clusterkit_precompile(TARGET...): these targets use precompiled headers.
function(clusterkit_precompile)
  set_property(GLOBAL APPEND PROPERTY clusterkit_precompiled ${ARGN})
endfunction()

# clusterkit_precompile_own(TARGET HEADER [USER...]): the library's files all include this large header, so it gets a precompiled header
# of its own. The programs that are named as users share it.
function(clusterkit_precompile_own target header)
  if(CMAKE_UNITY_BUILD)
    target_precompile_headers(${target} PRIVATE ${clusterkit_standard_headers} ${header})
    foreach(user ${ARGN})
      target_compile_options(${user} PRIVATE ${CMAKE_CXX_COMPILE_OPTIONS_PIC})
      target_precompile_headers(${user} REUSE_FROM ${target})
    endforeach()
  endif()
endfunction()

# clusterkit_assign_precompiled_headers(): call it last, when the libraries and options of all targets are known.
function(clusterkit_assign_precompiled_headers)
  if(NOT PROJECT_IS_TOP_LEVEL OR NOT CMAKE_SIZEOF_VOID_P EQUAL 8)
    return()
  endif()
  # GCC rejects a precompiled header if such a macro differs. None of them has an effect in a 64-bit C++ program.
  get_target_property(definitions Poco::Foundation INTERFACE_COMPILE_DEFINITIONS)
  list(FILTER definitions EXCLUDE REGEX "^_")
  set_target_properties(Poco::Foundation PROPERTIES INTERFACE_COMPILE_DEFINITIONS "${definitions}")

  get_property(targets GLOBAL PROPERTY clusterkit_precompiled)
  foreach(target ${targets})
    get_property(has_own TARGET ${target} PROPERTY PRECOMPILE_HEADERS SET)
    if(has_own)
      continue()
    endif()
    clusterkit_linked_by(linked ${target})
    # These libraries turn a check of the sanitizer off, but the inline functions of a precompiled header would keep it.
    if(CLUSTERKIT_SANITIZE STREQUAL "address" AND (hooks_script_parts IN_LIST linked OR target STREQUAL "clusterkit_os"))
      continue()
    endif()
    set(sets "")
    if(CMAKE_UNITY_BUILD)
      list(APPEND sets standard)
      if(clusterkit_replication IN_LIST linked)
        list(APPEND sets replication)
      elseif(clusterkit_state IN_LIST linked)
        list(APPEND sets state)
      endif()
    endif()
    if(GTest::gmock_main IN_LIST linked OR GTest::gmock IN_LIST linked)
      list(APPEND sets gtest)
    endif()
    if(sets)
      clusterkit_headers_for(holder ${target} ${sets})
      target_precompile_headers(${target} REUSE_FROM ${holder})
      # A program is compiled like a library, so that both can share one precompiled header.
      target_compile_options(${target} PRIVATE ${CMAKE_CXX_COMPILE_OPTIONS_PIC})
    endif()
  endforeach()
endfunction()

# clusterkit_linked_by(VARIABLE TARGET): the target, and all that it links directly or indirectly.
function(clusterkit_linked_by variable target)
  set(found "")
  set(open ${target})
  while(open)
    list(POP_BACK open next)
    if(TARGET ${next} AND NOT next IN_LIST found)
      list(APPEND found ${next})
      get_property(libraries TARGET ${next} PROPERTY LINK_LIBRARIES)
      list(APPEND open ${libraries})
    endif()
  endwhile()
  set(${variable} ${found} PARENT_SCOPE)
endfunction()

# clusterkit_headers_for(VARIABLE TARGET set...): the target that precompiles these sets. Only code with the same optimization level
# can share one.
function(clusterkit_headers_for variable target)
  get_property(options TARGET ${target} PROPERTY COMPILE_OPTIONS)
  list(FILTER options INCLUDE REGEX "-O[s1]")
  string(REGEX MATCH "O[s1]" level "${options}")
  set(holder clusterkit_pch ${ARGN} ${level})
  list(JOIN holder _ holder)
  set(${variable} ${holder} PARENT_SCOPE)
  if(TARGET ${holder})
    return()
  endif()

  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/empty.cpp CONTENT "")
  add_library(${holder} OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/empty.cpp)
  target_compile_options(${holder} PRIVATE ${options})
  target_include_directories(${holder} PRIVATE ${PROJECT_SOURCE_DIR}/core)
  target_link_libraries(${holder} PRIVATE ClusterKit::headers clusterkit_warnings)
  if(gtest IN_LIST ARGN)
    target_link_libraries(${holder} PRIVATE GTest::gmock_main)
  endif()
  foreach(set ${ARGN})
    target_precompile_headers(${holder} PRIVATE ${clusterkit_${set}_headers})
  endforeach()
endfunction()
