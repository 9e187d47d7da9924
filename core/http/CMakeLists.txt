find_package(Poco REQUIRED COMPONENTS Net JSON Foundation)
find_package(prometheus-cpp REQUIRED)

# The client, and what it shares with the server.
clusterkit_library(clusterkit_http_client
  SOURCES bounded_socket.cpp checked_access.cpp errors.cpp http_client.cpp json_body.cpp message.cpp query.cpp refusal.cpp
  LINK clusterkit_json clusterkit_net clusterkit_tls Poco::Net Poco::Foundation
  PRIVATE_LINK clusterkit_text Poco::JSON)

clusterkit_library(clusterkit_http
  SOURCES
    accept.cpp access_gate.cpp access_handler.cpp client_limits.cpp need.cpp permit.cpp rate_limit.cpp api.cpp api_answers.cpp cluster_handler.cpp connection.cpp connection_pending.cpp connection_socket.cpp
    consensus_handler.cpp event_cursor.cpp event_poll.cpp event_stream.cpp events_handler.cpp
    head_checks.cpp
    health_handler.cpp http_loop.cpp http_loop_clients.cpp http_server.cpp join_handler.cpp join_message.cpp
    kv_handler.cpp lookup_handler.cpp member_gate.cpp member_proof.cpp metrics_handler.cpp nodes_handler.cpp origin_check.cpp
    partitions_handler.cpp rebalance_handler.cpp request_parser.cpp responder.cpp
    router.cpp sessions_handler.cpp settings_handler.cpp sinks_handler.cpp snapshot_handler.cpp spare_descriptor.cpp state_reads.cpp status_handler.cpp store_health.cpp stores_handler.cpp topology_view.cpp upgrade_handler.cpp
    ended_stream.cpp http_date.cpp cluster_health.cpp cluster_metrics.cpp prometheus_targets.cpp reload_handler.cpp service_message.cpp services_handler.cpp
  LINK clusterkit_http_client clusterkit_state Threads::Threads
  PRIVATE_LINK Poco::JSON prometheus-cpp::core)
