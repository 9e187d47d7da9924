add_library(contract_support STATIC fake_host.cpp plugin_file.cpp)
clusterkit_precompile(contract_support)
target_include_directories(contract_support PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(contract_support PUBLIC ClusterKit::headers Threads::Threads PRIVATE clusterkit_warnings
  ${CMAKE_DL_LIBS})
