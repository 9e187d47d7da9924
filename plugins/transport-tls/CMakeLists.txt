# Everything but the registration, so that the tests can link its parts.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "/plugin.cpp$")
add_library(transport_tls_parts STATIC)
clusterkit_sources(transport_tls_parts ${sources})
target_include_directories(transport_tls_parts PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(transport_tls_parts PUBLIC clusterkit_net clusterkit_tls PRIVATE clusterkit_warnings)
target_compile_options(transport_tls_parts PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fno-gnu-unique>)

clusterkit_add_plugin(transport-tls KIND transport SOURCES plugin.cpp LIBRARIES transport_tls_parts clusterkit_warnings)
