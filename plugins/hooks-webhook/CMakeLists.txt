find_package(Poco REQUIRED COMPONENTS NetSSL)
# The shared OpenSSL, first: Poco's objects, which are handed to it, are made by that one, and Poco's own targets bring the
# static one behind it.
find_package(PkgConfig REQUIRED)
pkg_check_modules(OPENSSL_SHARED REQUIRED IMPORTED_TARGET GLOBAL openssl)

# What reads a section and an answer. It needs no OpenSSL, so it can be fuzzed together with the rest.
add_library(hooks_webhook_reading STATIC conflicts.cpp connection.cpp settings.cpp target.cpp verdict.cpp)
target_include_directories(hooks_webhook_reading PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(hooks_webhook_reading PUBLIC ClusterKit::headers Poco::Net Poco::Foundation
  PRIVATE clusterkit_warnings)

# With it everything but the registration, so that the tests can link its parts.
add_library(hooks_webhook_parts STATIC
  connection_pool.cpp dialer.cpp request.cpp watchdog.cpp webhook_sink.cpp)
target_link_libraries(hooks_webhook_parts PUBLIC hooks_webhook_reading clusterkit_net PkgConfig::OPENSSL_SHARED Poco::NetSSL Poco::Net
  Poco::Crypto Poco::Foundation Threads::Threads PRIVATE clusterkit_warnings)
foreach(part hooks_webhook_reading hooks_webhook_parts)
  target_compile_options(${part} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fno-gnu-unique>)
endforeach()

clusterkit_add_plugin(hooks-webhook KIND sink SOURCES plugin.cpp LIBRARIES hooks_webhook_parts clusterkit_warnings)
