add_subdirectory(log)

include(Grpc)
# The thread sanitizer does not see the atomics inside the library, and would report races.
if(NOT TARGET Grpc::Grpc OR CLUSTERKIT_GRPC_VERSION VERSION_LESS 1.46 OR CLUSTERKIT_SANITIZE STREQUAL thread)
  clusterkit_leave_out("the plugin consensus-etcd" "gRPC 1.46 or newer, and no thread sanitizer")
  return()
endif()

file(GLOB sources CONFIGURE_DEPENDS etcd/*.cpp)
add_library(etcd_engine STATIC ${sources})
set_source_files_properties(etcd/rpc.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # it alone reads gRPC's headers
if(CLUSTERKIT_GRPC_VERSION VERSION_GREATER_EQUAL 1.65)
  # Without NDEBUG, Abseil's headers call a function that only its debug builds have.
  set_source_files_properties(etcd/rpc.cpp PROPERTIES COMPILE_DEFINITIONS "CLUSTERKIT_GRPC_LOGS_TO_ABSEIL;NDEBUG" SKIP_PRECOMPILE_HEADERS ON)
endif()
target_include_directories(etcd_engine PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(etcd_engine PUBLIC clusterkit_net clusterkit_tls PRIVATE Grpc::Grpc Threads::Threads clusterkit_warnings)
target_compile_options(etcd_engine PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fno-gnu-unique>)
target_link_options(etcd_engine INTERFACE -Wl,--as-needed)  # gRPC's pkg-config file names all of Abseil

clusterkit_add_plugin(consensus-etcd KIND consensus NO_INSTALL SOURCES plugin.cpp LIBRARIES etcd_engine etcd_log clusterkit_warnings)

clusterkit_optional_plugin(consensus-etcd "etcd consensus for ClusterKit
Nodes with plugins.consensus = etcd keep their log in an etcd cluster, and
need no majority of their own.")
