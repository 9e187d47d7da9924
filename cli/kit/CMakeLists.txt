# The program behind `clusterkit check-plugin`. It lies beside the folder of plugins, where the command looks for it.
add_executable(clusterkit_kit main.cpp store/interposed.cpp)
set_target_properties(clusterkit_kit PROPERTIES OUTPUT_NAME check-plugin UNITY_BUILD OFF
  RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib/clusterkit)
target_link_libraries(clusterkit_kit PRIVATE clusterkit_kit_parts clusterkit_warnings ${CMAKE_DL_LIBS})
# Optional: a build of just what a node needs can be installed, too.
install(TARGETS clusterkit_kit RUNTIME DESTINATION lib/clusterkit OPTIONAL)
