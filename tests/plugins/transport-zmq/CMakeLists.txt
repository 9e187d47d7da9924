clusterkit_test(transport_zmq_test LABEL unit
  SOURCES frame_test.cpp greeting_proxy_test.cpp greeting_test.cpp key_rules_test.cpp sequence_window_test.cpp
  LINK transport_zmq_parts)

clusterkit_test(transport_zmq_network_test LABEL unit
  SOURCES key_file_test.cpp keys_test.cpp liveness_test.cpp many_peers_test.cpp names_test.cpp strangers_test.cpp
    taking_up_keys_test.cpp stranger.cpp tcp_proxy.cpp
  LINK transport_under_test clusterkit_test_support name_service PkgConfig::ZMQ)
set_target_properties(transport_zmq_network_test PROPERTIES ENABLE_EXPORTS ON)
add_dependencies(transport_zmq_network_test transport-zmq)
