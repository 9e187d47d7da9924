# The transports' files are found where the build puts plugins.
add_library(transport_under_test STATIC network.cpp)
clusterkit_precompile(transport_under_test)
target_link_libraries(transport_under_test PUBLIC contract_support test_authority PRIVATE clusterkit_warnings)
target_compile_definitions(transport_under_test PUBLIC CLUSTERKIT_PLUGINS="${CLUSTERKIT_PLUGIN_DIR}")

clusterkit_test(transport_contract_test LABEL contract
  SOURCES fixture.cpp messages_test.cpp peers_test.cpp
  LINK transport_under_test clusterkit_test_support)
add_dependencies(transport_contract_test transport-inproc transport-tls transport-zmq)
