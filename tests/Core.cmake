# The tests of core, of the C++ libraries and of the CLI, from the bottom up. Neighbors share a program: each one more costs seconds to build.
clusterkit_test_library(simulated_loop SOURCES support/event_order.cpp support/simulated_loop.cpp LINK clusterkit_runtime)
clusterkit_test_library(runtime_fakes SOURCES host/ports/runtime_fakes.cpp LINK clusterkit_host simulated_loop GTest::gtest)
clusterkit_test_library(scripted_cluster SOURCES cluster/replication/scripted_cluster.cpp LINK runtime_fakes clusterkit_replication)
clusterkit_test_library(http_test_server FOLDERS http/support LINK clusterkit_http_server test_authority)
clusterkit_test_library(clusterkit_http_test_support FOLDERS api/support LINK http_test_server clusterkit_api clusterkit_events)

clusterkit_test(base_test LABEL unit FOLDERS base os options runtime
  LINK scripted_cluster clusterkit_test_support OpenSSL::Crypto Poco::Foundation Poco::JSON)
clusterkit_test(net_test LABEL unit FOLDERS net LINK clusterkit_net name_service Poco::Net)
clusterkit_test(tls_test LABEL unit FOLDERS tls LINK clusterkit_tls test_authority)
clusterkit_test(placement_test LABEL unit FOLDERS placement LINK clusterkit_placement)

set_source_files_properties(host/instance/runtime_tokens_test.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # its "self" is another's, too
clusterkit_test(host_test LABEL unit FOLDERS host/loader host/instance host/ports
  LINK runtime_fakes clusterkit_test_support Poco::Foundation Poco::JSON)
get_property(plugins GLOBAL PROPERTY clusterkit_test_plugins)
add_dependencies(host_test ${plugins})
target_compile_definitions(host_test PRIVATE CLUSTERKIT_TEST_PLUGINS="${CMAKE_CURRENT_BINARY_DIR}/host/loader/bad_plugins")

# It needs only the router from the API. Without the rest, scripts/test --sanitized has far less to compile.
clusterkit_test(http_server_test LABEL unit FOLDERS http/common http/server SOURCES ${PROJECT_SOURCE_DIR}/core/api/common/router.cpp
  LINK http_test_server clusterkit_http_client clusterkit_test_support)
clusterkit_test(services_test LABEL unit FOLDERS services/spec services/checks services/agent
  LINK clusterkit_services_agent simulated_loop clusterkit_test_support test_authority)

clusterkit_test(cluster_state_test LABEL unit FOLDERS cluster/model cluster/codec cluster/apply EXCEPT cluster/codec/codec_test.cpp
  LINK clusterkit_state)
clusterkit_test(quota_test LABEL unit FOLDERS cluster/quota LINK clusterkit_controller scripted_cluster)
if(JEMALLOC_FOUND)  # It measures with the daemon's allocator.
  clusterkit_test(memory_test LABEL unit FOLDERS cluster/memory LINK clusterkit_controller clusterkit_services_checks PkgConfig::JEMALLOC)
endif()
clusterkit_test(groups_test LABEL unit FOLDERS groups LINK clusterkit_groups)
clusterkit_test(replication_test LABEL unit FOLDERS cluster/serving cluster/replication LINK scripted_cluster)
clusterkit_test(controller_test LABEL unit TIMEOUT 300 FOLDERS controller LINK clusterkit_controller clusterkit_swap)
clusterkit_test(moves_test LABEL unit FOLDERS moves LINK clusterkit_moves clusterkit_controller)
clusterkit_test(explain_test LABEL unit FOLDERS explain LINK clusterkit_explain)
clusterkit_test(duties_test LABEL unit FOLDERS controller/running LINK clusterkit_controller scripted_cluster simulation_parts)
set_source_files_properties(controller/running/leader_duties_test.cpp controller/running/leader_gate_test.cpp PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON)  # Each defines its own Answer.
clusterkit_test(events_test LABEL unit FOLDERS events isolation LINK clusterkit_isolation hooks_webhook_parts simulated_loop)
clusterkit_test(dns_test LABEL unit FOLDERS discovery dns LINK clusterkit_dns)
clusterkit_test(client_test LABEL unit FOLDERS clients/cpp/client clients/cpp/client/groups
  LINK clusterkit_client clusterkit_http_test_support clusterkit_test_support Poco::Foundation)

clusterkit_test_library(simulated_stores SOURCES clients/cpp/sharding/simulated_store.cpp clients/cpp/sharding/store_clients.cpp
  LINK clusterkit_sharding linearizability simulated_loop)
clusterkit_test(sharding_test LABEL unit FOLDERS clients/cpp/sharding
  SOURCES clients/cpp/sharding/store_faults.cpp clients/cpp/sharding/store_ledger.cpp clients/cpp/sharding/store_world.cpp
          clients/cpp/sharding/store_counters.cpp clients/cpp/sharding/store_counting.cpp
  LINK simulated_stores clusterkit_facade)

clusterkit_test(api_test LABEL unit FOLDERS api api/common api/groups api/data api/admin
  LINK clusterkit_http_test_support clusterkit_test_support name_service)
clusterkit_test(values_test LABEL unit FOLDERS cluster/apply/values api/values LINK clusterkit_http_test_support clusterkit_test_support)
clusterkit_test(consul_test LABEL unit FOLDERS pattern consul/filter consul LINK clusterkit_consul clusterkit_http_test_support clusterkit_test_support)

clusterkit_test(config_test LABEL unit FOLDERS config datadir SOURCES config/config_sample.cpp LINK clusterkit_node)
target_compile_definitions(config_test PRIVATE CLUSTERKIT_CONFIG_DIR="${CMAKE_SOURCE_DIR}/config"
  CLUSTERKIT_PLUGINS="${CLUSTERKIT_PLUGIN_DIR}")
add_dependencies(config_test store-memory store-sqlite)
clusterkit_test(node_test LABEL unit FOLDERS join node node/frontends node/letters clients/cpp/embedded daemon
  LINK clusterkit_daemon clusterkit_embedded clusterkit_http_test_support clusterkit_test_support scripted_cluster)
target_compile_definitions(node_test PRIVATE CLUSTERKIT_PLUGINS="${CLUSTERKIT_PLUGIN_DIR}")
add_dependencies(node_test clusterkit_sink_program hooks-file consensus-raft store-memory store-sqlite transport-inproc transport-zmq)
clusterkit_test(cli_test LABEL unit FOLDERS diagnosis cli/arguments cli/output cli/common cli/groups cli/remote cli/values cli/local
  SOURCES cli/usage_test.cpp cli/help_test.cpp
  LINK clusterkit_cli_parts clusterkit_node clusterkit_http_test_support clusterkit_test_support test_authority)
foreach(name terminal stories)
  add_test(NAME cli_${name} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_LIST_DIR}/cli/${name}_test.py ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
  set_tests_properties(cli_${name} PROPERTIES LABELS e2e TIMEOUT 480)
endforeach()

# The same servers again, with threads that share the clients, and with limits that come while they run.
foreach(suite http_server_test api_test values_test)
  add_test(NAME ${suite}_threads COMMAND ${suite})
  set_tests_properties(${suite}_threads PROPERTIES LABELS unit TIMEOUT 480 ENVIRONMENT CLUSTERKIT_TEST_HTTP_THREADS=3)
endforeach()
# Once more by TLS. Left out: clients that nobody accepts cannot shake hands, and hundreds of handshakes take long.
add_test(NAME http_server_test_tls COMMAND http_server_test --gtest_filter=-HttpDescriptor*:HttpBurst.*:ManyWatchers.*)
add_test(NAME api_test_tls COMMAND api_test --gtest_filter=BeatingEvents.*:CappedEvents.*:EventPolls.*:EventStreams.*:LonelyEvents.*:NarrowEvents.*)
set_tests_properties(http_server_test_tls api_test_tls PROPERTIES LABELS unit TIMEOUT 480 ENVIRONMENT CLUSTERKIT_TEST_HTTP_TLS=1)
