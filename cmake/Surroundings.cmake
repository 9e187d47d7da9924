# ClusterKit alone, or as a part of another project (FetchContent, add_subdirectory). In the second case the project around it keeps
# its own cache, flags and targets, builds of ClusterKit what its targets need, and installs none of it.
if(PROJECT_IS_TOP_LEVEL)
  option(CLUSTERKIT_TESTS "Build the tests" ON)
  option(CLUSTERKIT_BENCH "Build the micro benchmarks" OFF)
  set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
  if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE RelWithDebInfo CACHE STRING "" FORCE)
  endif()
  find_program(CCACHE ccache)
  if(CCACHE)
    # Without this laxness it keeps nothing of what uses a precompiled header (ccache(1), "Precompiled headers").
    # In depend mode, a cache miss does not run the preprocessor twice.
    set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_DEPEND=1 CCACHE_SLOPPINESS=pch_defines,time_macros ${CCACHE})
  endif()
else()
  set(CLUSTERKIT_TESTS OFF)
  set(CLUSTERKIT_BENCH OFF)
  foreach(check CLANG_TIDY CPPCHECK CPPLINT INCLUDE_WHAT_YOU_USE)
    set(CMAKE_C_${check} "")
    set(CMAKE_CXX_${check} "")
  endforeach()
  # SYSTEM: warnings in our headers are not the other project's. Its own folders of headers may have the names of ours.
  set_directory_properties(PROPERTIES EXCLUDE_FROM_ALL ON SYSTEM ON INCLUDE_DIRECTORIES "")
endif()
