# The daemon: settings, configuration files, and the composition root. The only folder that includes Poco::XML.
find_package(Poco REQUIRED COMPONENTS Foundation Util XML JSON)

file(GLOB sources CONFIGURE_DEPENDS *.cpp)
# What runs a node is a library of its own: the settings can be read and tested without it.
set(node_sources command_line.cpp data_copy.cpp fixed_facts.cpp identity.cpp joiner.cpp launch.cpp membership_log.cpp settings_check.cpp
                 formation.cpp lookout.cpp lookout_round.cpp membership_check.cpp metrics_registry.cpp node.cpp node_api.cpp node_data.cpp node_questions.cpp prepared_folder.cpp public_view.cpp running_node.cpp settings_view.cpp sighting.cpp start_check.cpp exposure.cpp access_control.cpp access_memory.cpp operator_token.cpp refused_nodes.cpp
                 sink_assembly.cpp sink_control.cpp sink_reload.cpp callback_sink.cpp departure.cpp sharded_store.cpp sharded_store_client.cpp store_home_beside.cpp store_home_inside.cpp store_requests.cpp store_report_request.cpp history_file.cpp cluster_map.cpp reload.cpp settings_change.cpp running_node_left_behind.cpp running_node_rehearsal.cpp running_node_reload.cpp running_node_sinks.cpp running_node_stop.cpp machine_metrics.cpp consul_port.cpp listening.cpp service_checks.cpp service_keeper.cpp service_report.cpp)
foreach(file main.cpp allocator.cpp process_id.cpp ${node_sources})
  list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/${file})
endforeach()
clusterkit_library(clusterkit_daemon
  SOURCES ${sources}
  LINK clusterkit_checks clusterkit_host clusterkit_net clusterkit_state clusterkit_tls
  PRIVATE_LINK Poco::Foundation Poco::Util Poco::XML Poco::JSON)

clusterkit_library(clusterkit_node
  SOURCES ${node_sources}
  LINK clusterkit_client clusterkit_consul clusterkit_daemon clusterkit_dns clusterkit_duties clusterkit_events clusterkit_http clusterkit_sharding
  PRIVATE_LINK Poco::Foundation Poco::Util Poco::JSON)
target_compile_definitions(clusterkit_node PRIVATE CLUSTERKIT_VERSION="${PROJECT_VERSION}")

add_executable(clusterkitd main.cpp)
target_link_libraries(clusterkitd PRIVATE clusterkit_node clusterkit_warnings)
# Only the daemon: whoever embeds a node chooses its own allocator. Sanitizers bring theirs.
if(NOT CLUSTERKIT_SANITIZE)
  find_package(PkgConfig REQUIRED)
  pkg_check_modules(JEMALLOC REQUIRED IMPORTED_TARGET jemalloc)
  target_sources(clusterkitd PRIVATE allocator.cpp process_id.cpp)
  target_link_libraries(clusterkitd PRIVATE PkgConfig::JEMALLOC)
endif()
# What is linked in of OpenSSL must not answer for the shared one that a plugin may bring.
target_link_options(clusterkitd PRIVATE -Wl,--exclude-libs,libcrypto.a)
target_compile_definitions(clusterkitd PRIVATE CLUSTERKIT_VERSION="${PROJECT_VERSION}")
# In the package too, so that a plugin's tests can call it.
install(TARGETS clusterkitd EXPORT ClusterKitDaemon RUNTIME DESTINATION bin)
clusterkit_manual_page(clusterkitd "runs a node of a ClusterKit cluster")
