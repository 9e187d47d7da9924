# Beside the folder of plugins, where a node finds it in the build tree and in the installed one.
add_executable(clusterkit_sink_program main.cpp portable_sha256.cpp)
clusterkit_precompile(clusterkit_sink_program)
set_target_properties(clusterkit_sink_program PROPERTIES
  OUTPUT_NAME clusterkit-sink RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib/clusterkit)
target_link_libraries(clusterkit_sink_program PRIVATE clusterkit_isolation Poco::Foundation clusterkit_warnings)
# The program must not load OpenSSL, so that a plugin can bring its own.
target_link_options(clusterkit_sink_program PRIVATE -Wl,--as-needed)
clusterkit_install_program(clusterkit_sink_program lib/clusterkit)
add_dependencies(clusterkitd clusterkit_sink_program)
