add_executable(clusterkitd main.cpp)
target_link_libraries(clusterkitd PRIVATE clusterkit_daemon clusterkit_warnings)
# Only the daemon replaces functions of the C library. Whoever embeds a node chooses its own, and sanitizers bring theirs.
if(NOT CLUSTERKIT_SANITIZE)
  target_sources(clusterkitd PRIVATE plugin_ends.cpp)
endif()
if(JEMALLOC_FOUND)
  target_compile_definitions(clusterkitd PRIVATE CLUSTERKIT_JEMALLOC)
  target_sources(clusterkitd PRIVATE allocator.cpp)
  target_link_libraries(clusterkitd PRIVATE PkgConfig::JEMALLOC)
endif()
# In the package too, so that a plugin's tests can call it.
clusterkit_install_program(clusterkitd bin EXPORT ClusterKitDaemon)
clusterkit_manual_page(clusterkitd "runs a node of a ClusterKit cluster")
