clusterkit_test(cluster_state_test LABEL unit
  SOURCES persistent_map_test.cpp membership_test.cpp recovery_test.cpp restored_state_test.cpp rebalance_test.cpp safe_handoff_test.cpp immediate_handoff_test.cpp rebalance_policy_test.cpp cluster_settings_test.cpp access_test.cpp lost_source_test.cpp services_test.cpp values_test.cpp event_json_test.cpp admin_action_test.cpp
          event_lines_test.cpp event_window_test.cpp sink_cursor_test.cpp session_test.cpp consul_values_test.cpp upgrade_test.cpp determinism_test.cpp codec_test.cpp
          gathering_test.cpp restored_locks_test.cpp
  LINK clusterkit_state replicated_proto)

add_library(scripted_cluster STATIC scripted_cluster.cpp ../host/runtime_fakes.cpp)
target_include_directories(scripted_cluster PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(scripted_cluster PUBLIC clusterkit_cluster GTest::gtest PRIVATE clusterkit_warnings)

clusterkit_test(coordinator_test LABEL unit
  SOURCES cluster_clock_test.cpp forward_intake_test.cpp read_path_test.cpp recent_states_test.cpp write_path_test.cpp
  LINK scripted_cluster)
