find_package(PkgConfig REQUIRED)
pkg_check_modules(ZMQ REQUIRED IMPORTED_TARGET GLOBAL libzmq)

# Everything but the registration, so that the tests can link its parts.
file(GLOB sources CONFIGURE_DEPENDS *.cpp security/*.cpp)
list(FILTER sources EXCLUDE REGEX "/plugin.cpp$")
add_library(transport_zmq_parts STATIC)
clusterkit_sources(transport_zmq_parts ${sources})
target_include_directories(transport_zmq_parts PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(transport_zmq_parts PUBLIC ClusterKit::headers clusterkit_net PkgConfig::ZMQ Threads::Threads
  PRIVATE clusterkit_warnings)
target_compile_options(transport_zmq_parts PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fno-gnu-unique>)

clusterkit_add_plugin(transport-zmq KIND transport SOURCES plugin.cpp
  LIBRARIES transport_zmq_parts clusterkit_warnings)
