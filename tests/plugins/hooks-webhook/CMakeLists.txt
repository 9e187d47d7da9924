# A receiver of webhooks that can misbehave; the end-to-end stories use it too.
add_library(webhook_receiver STATIC credentials.cpp receiver.cpp)
clusterkit_precompile(webhook_receiver)
target_include_directories(webhook_receiver PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(webhook_receiver PUBLIC OpenSSL::SSL hooks_webhook_parts PRIVATE clusterkit_warnings)

clusterkit_test(hooks_webhook_test LABEL unit
  SOURCES answers_test.cpp cancel_test.cpp conflicts_test.cpp connections_test.cpp hostile_test.cpp names_test.cpp options_test.cpp
          request_test.cpp target_test.cpp tls_test.cpp verdict_test.cpp
  LINK webhook_receiver contract_support name_service)
set_target_properties(hooks_webhook_test PROPERTIES ENABLE_EXPORTS ON)
target_compile_definitions(hooks_webhook_test PRIVATE CLUSTERKIT_PLUGINS="${CLUSTERKIT_PLUGIN_DIR}")
add_dependencies(hooks_webhook_test hooks-webhook)
