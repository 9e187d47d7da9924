cmake_minimum_required(VERSION 4.4)
project(ClusterKit VERSION 0.9.0 LANGUAGES C CXX)
# First: the project around this one may have modules of the same names.
list(PREPEND CMAKE_MODULE_PATH ${PROJECT_SOURCE_DIR}/cmake)
include(Surroundings)

if((CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16) OR
   (CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 22))
  message(FATAL_ERROR "ClusterKit needs GCC 16 or Clang 22, but ${CMAKE_CXX_COMPILER} has version ${CMAKE_CXX_COMPILER_VERSION}. "
    "Set CC and CXX, and delete ${CMAKE_BINARY_DIR}.")
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_C_STANDARD 23)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_CXX_VISIBILITY_PRESET hidden)
set(CMAKE_C_VISIBILITY_PRESET hidden)
set(CMAKE_VISIBILITY_INLINES_HIDDEN ON)

# Optimized builds: debug information for stack traces only, and nothing linked that nobody calls. Plugins are hashed and
# copied when a node starts, so their size is part of its start-up time and of what it keeps resident. -O3: 3 % more puts, and
# more seeds simulated.
add_compile_options($<$<CONFIG:RelWithDebInfo>:-O3> $<$<CONFIG:RelWithDebInfo>:-g1> $<$<NOT:$<CONFIG:Debug>>:-ffunction-sections>
  $<$<NOT:$<CONFIG:Debug>>:-fdata-sections>)
add_link_options($<$<NOT:$<CONFIG:Debug>>:-Wl,--gc-sections>)

# The daemon looks for its plugins beside itself: bin/clusterkitd -> ../lib/clusterkit/plugins.
# The build tree has the same shape as the installed tree, so both are found in one way.
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
set(CMAKE_ARCHIVE_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
set(CLUSTERKIT_PLUGIN_DIR ${PROJECT_BINARY_DIR}/lib/clusterkit/plugins)

# `cmake --install` has two components: `node`, what runs, and `development`, what other programs are built with.
set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME node)

include(Warnings)
include(Sanitizers)
include(Optional)
include(ClusterKitPlugin)
include(UnityBuild)
include(PrecompiledHeaders)
include(Tuned)
include(ManualPage)
include(Runtime)

find_package(Threads REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(Poco REQUIRED COMPONENTS Foundation Util XML JSON Net Crypto)
if(Poco_VERSION VERSION_LESS 1.13)
  include_directories(BEFORE SYSTEM cmake/poco)
endif()

add_subdirectory(core)
add_subdirectory(clients/cpp)
add_subdirectory(cli)
add_subdirectory(plugins)
include(Package)
if(PROJECT_IS_TOP_LEVEL)
  include(Packaging)
endif()
if(CLUSTERKIT_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
if(CLUSTERKIT_BENCH)
  add_subdirectory(bench)
endif()
clusterkit_assign_precompiled_headers()
