clusterkit_test(cli_test LABEL unit SOURCES access_command_test.cpp diagnosis_test.cpp kv_command_test.cpp new_sink_test.cpp recovery_plan_test.cpp service_command_test.cpp settings_command_test.cpp command_line_test.cpp login_test.cpp new_certificates_test.cpp new_secret_test.cpp
                process_tree_test.cpp snapshot_target_test.cpp wait_command_test.cpp
                LINK clusterkit_cli_parts clusterkit_node clusterkit_http_test_support clusterkit_test_support OpenSSL::Crypto)
