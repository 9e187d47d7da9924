# The program behind `clusterkit check-plugin`. It lies beside the folder of plugins, where the command looks for it.
add_executable(clusterkit_kit main.cpp store/interposed.cpp ${PROJECT_SOURCE_DIR}/core/isolation/program/portable_sha256.cpp)
set_target_properties(clusterkit_kit PROPERTIES OUTPUT_NAME check-plugin UNITY_BUILD OFF
  RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib/clusterkit)
clusterkit_precompile(clusterkit_kit)
set_source_files_properties(store/interposed.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)  # It replaces functions of the C library.
target_link_libraries(clusterkit_kit PRIVATE clusterkit_kit_parts Poco::Foundation clusterkit_warnings ${CMAKE_DL_LIBS})
# The program must not load OpenSSL, so that a plugin can bring its own.
target_link_options(clusterkit_kit PRIVATE -Wl,--as-needed)
# The kit starts a node for a sink.
add_dependencies(clusterkit_kit clusterkitd clusterkit_plugins)
# Optional: a build of just what a node needs can be installed, too.
clusterkit_install_program(clusterkit_kit lib/clusterkit OPTIONAL)
