# Most of a small translation unit is its headers, so targets share precompiled ones. A target gets the standard library, the headers of
# the replicated state if it links them, and GoogleTest if it links that. Builds without unity files get only GoogleTest, because they
# are meant to find missing includes. Nothing is precompiled inside another project.
set(clusterkit_standard_headers <algorithm> <array> <atomic> <charconv> <chrono> <condition_variable> <deque> <filesystem> <functional>
  <map> <memory> <mutex> <optional> <set> <span> <string> <thread> <unordered_map> <variant> <vector>)
set(clusterkit_replication_headers ${PROJECT_SOURCE_DIR}/core/cluster/replication/coordinator.hpp)
set(clusterkit_gtest_headers <gmock/gmock.h> <gtest/gtest.h>)

# clusterkit_precompile(TARGET...): these targets use precompiled headers.
function(clusterkit_precompile)
  set_property(GLOBAL APPEND PROPERTY clusterkit_precompiled ${ARGN})
endfunction()

# clusterkit_assign_precompiled_headers(): call it last, when the libraries and options of all targets are known.
function(clusterkit_assign_precompiled_headers)
  # A precompiled header must come first, and so cannot follow the workaround for an old Poco in the top-level file.
  if(NOT PROJECT_IS_TOP_LEVEL OR NOT CMAKE_SIZEOF_VOID_P EQUAL 8 OR (CLUSTERKIT_HAS_STD_FORMAT AND Poco_VERSION VERSION_LESS 1.13))
    return()
  endif()
  # GCC rejects a precompiled header if such a macro differs. None of them has an effect in a 64-bit C++ program.
  get_target_property(definitions Poco::Foundation INTERFACE_COMPILE_DEFINITIONS)
  list(FILTER definitions EXCLUDE REGEX "^_")
  set_target_properties(Poco::Foundation PROPERTIES INTERFACE_COMPILE_DEFINITIONS "${definitions}")

  get_property(targets GLOBAL PROPERTY clusterkit_precompiled)
  foreach(target ${targets})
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
      endif()
    endif()
    if(GTest::gmock_main IN_LIST linked)
      list(APPEND sets gtest)
    endif()
    if(sets)
      clusterkit_headers_for(holder ${target} ${sets})
      target_precompile_headers(${target} REUSE_FROM ${holder})
      # With a precompiled <string>, GCC 12 reports false overflows in an optimized `"text" + std::string()`.
      target_compile_options(${target} PRIVATE "$<$<CXX_COMPILER_ID:GNU>:-Wno-stringop-overflow;-Wno-array-bounds>")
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

# clusterkit_headers_for(VARIABLE TARGET set...): the target that precompiles these sets. Only code with the same optimization level and
# the same kind of position independence can share one.
function(clusterkit_headers_for variable target)
  get_property(type TARGET ${target} PROPERTY TYPE)
  get_property(options TARGET ${target} PROPERTY COMPILE_OPTIONS)
  list(FILTER options INCLUDE REGEX "-O[s1]")
  string(REGEX MATCH "O[s1]" level "${options}")
  set(holder clusterkit_pch ${ARGN} ${level})
  if(type STREQUAL "EXECUTABLE")
    list(APPEND holder program)
  endif()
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
  if(type STREQUAL "EXECUTABLE")
    set_target_properties(${holder} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
    target_compile_options(${holder} PRIVATE ${CMAKE_CXX_COMPILE_OPTIONS_PIE})
  endif()
  if(gtest IN_LIST ARGN)
    target_link_libraries(${holder} PRIVATE GTest::gmock_main)
  endif()
  foreach(set ${ARGN})
    target_precompile_headers(${holder} PRIVATE ${clusterkit_${set}_headers})
  endforeach()
endfunction()
