# The command for people. Talks HTTP, so it works with any node it can reach; `store` and `recover`
# open a stopped node's store by its plugin.

# sink_template.cpp: the examples as text.
foreach(project sink-file sink-file-c)
  file(GLOB files CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/examples/${project}/*)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${files})
  set(${project}_FILES "")
  foreach(file ${files})
    get_filename_component(name ${file} NAME)
    file(READ ${file} text)
    string(APPEND ${project}_FILES "\n    {\"${name}\", R\"~~~(${text})~~~\"},")
  endforeach()
endforeach()
configure_file(sink_template.cpp.in ${CMAKE_CURRENT_BINARY_DIR}/sink_template.cpp @ONLY)

# Everything but main, so that the tests can link it.
add_library(clusterkit_cli_parts STATIC
            access_command.cpp new_life.cpp stores_command.cpp certificates.cpp certificates_command.cpp check_command.cpp child_process.cpp process_tree.cpp cluster_answers.cpp
            command_line.cpp commands.cpp descriptor_stream.cpp diagnosis.cpp durable_files.cpp events_command.cpp facts.cpp
            hidden_input.cpp lock_command.cpp login_command.cpp logins.cpp new_secret.cpp new_sink.cpp node_access.cpp offline_consensus.cpp
            offline_host.cpp recover_command.cpp recovery_plan.cpp reload_command.cpp restored_store.cpp service_command.cpp sessions_command.cpp
            settings_command.cpp snapshot_command.cpp snapshot_target.cpp stopped_store.cpp store_command.cpp supervisor.cpp
            table.cpp wait_command.cpp whole_file.cpp
            ${CMAKE_CURRENT_BINARY_DIR}/sink_template.cpp)
target_link_libraries(clusterkit_cli_parts PUBLIC clusterkit_http PRIVATE clusterkit_client clusterkit_node clusterkit_warnings OpenSSL::Crypto Poco::JSON Poco::Foundation)

add_executable(clusterkit_cli main.cpp)
set_target_properties(clusterkit_cli PROPERTIES OUTPUT_NAME clusterkit)
target_link_libraries(clusterkit_cli PRIVATE clusterkit_cli_parts clusterkit_warnings Poco::Foundation)
target_compile_definitions(clusterkit_cli PRIVATE CLUSTERKIT_VERSION="${PROJECT_VERSION}")
# As in clusterkitd: `store` loads plugins.
target_link_options(clusterkit_cli PRIVATE -Wl,--exclude-libs,libcrypto.a)
install(TARGETS clusterkit_cli RUNTIME DESTINATION bin)
clusterkit_manual_page(clusterkit_cli "asks and changes a ClusterKit cluster")
