# Everything but the registration, so that the tests can link its parts.
add_library(hooks_webhook_parts STATIC
  conflicts.cpp connection_pool.cpp dialer.cpp request.cpp settings.cpp target.cpp verdict.cpp webhook_sink.cpp)
target_include_directories(hooks_webhook_parts PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(hooks_webhook_parts PUBLIC clusterkit_http_client PRIVATE Poco::Net Poco::Foundation clusterkit_warnings)
target_compile_options(hooks_webhook_parts PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fno-gnu-unique>)

clusterkit_add_plugin(hooks-webhook KIND sink SOURCES plugin.cpp LIBRARIES hooks_webhook_parts clusterkit_warnings)
