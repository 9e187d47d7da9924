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
  # The daemon links only two digests: linked in, they are 40 KB; the shared library is 3 MB of every idle node. TLS loads the shared
  # library when it is used (core/tls), and the command clusterkit links it (cli).
  if(NOT DEFINED OPENSSL_USE_STATIC_LIBS)
    # Only an archive beside the shared library matches its headers. Several distributions have none.
    find_library(shared_crypto crypto HINTS ${OPENSSL_ROOT_DIR} ENV OPENSSL_ROOT_DIR PATH_SUFFIXES lib lib64 NO_CACHE)
    cmake_path(REPLACE_FILENAME shared_crypto libcrypto.a OUTPUT_VARIABLE static_crypto)
    if(shared_crypto AND EXISTS ${static_crypto})
      set(OPENSSL_USE_STATIC_LIBS TRUE)
    endif()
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
