add_library(clusterkit_http_test_support STATIC event_client.cpp fake_cluster.cpp raw_client.cpp
            test_server.cpp test_tls.cpp)
target_include_directories(clusterkit_http_test_support PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(clusterkit_http_test_support PUBLIC clusterkit_http test_authority PRIVATE clusterkit_warnings)

clusterkit_test(http_server_test LABEL unit
  SOURCES accept_test.cpp bad_input_test.cpp caps_test.cpp descriptors_test.cpp server_test.cpp pending_test.cpp
          request_parser_test.cpp query_test.cpp member_proof_test.cpp responder_test.cpp router_test.cpp tls_test.cpp waiters_test.cpp
  LINK clusterkit_http clusterkit_http_test_support clusterkit_test_support)

clusterkit_test(http_events_test LABEL unit
  SOURCES event_poll_test.cpp event_stream_test.cpp
  LINK clusterkit_http clusterkit_http_test_support)

clusterkit_test(http_api_test LABEL unit
  SOURCES access_test.cpp client_limits_test.cpp route_rules_test.cpp api_reads_test.cpp api_writes_test.cpp cluster_settings_test.cpp rebalance_settings_test.cpp sessions_test.cpp services_api_test.cpp snapshot_test.cpp stores_test.cpp upgrade_test.cpp
  LINK clusterkit_http clusterkit_http_test_support clusterkit_test_support name_service)

# The same servers again, with threads that share the clients, and with limits that come while they run.
foreach(suite http_server_test http_events_test http_api_test)
  add_test(NAME ${suite}_threads COMMAND ${suite})
  set_tests_properties(${suite}_threads PROPERTIES LABELS unit TIMEOUT 480 ENVIRONMENT CLUSTERKIT_TEST_HTTP_THREADS=3)
endforeach()

# Once more by TLS. Left out: clients that nobody accepts cannot shake hands, and hundreds of handshakes take long.
foreach(suite http_server_test http_events_test)
  add_test(NAME ${suite}_tls COMMAND ${suite} --gtest_filter=-HttpDescriptors.*:ManyWatchers.*)
  set_tests_properties(${suite}_tls PROPERTIES LABELS unit TIMEOUT 480 ENVIRONMENT CLUSTERKIT_TEST_HTTP_TLS=1)
endforeach()
