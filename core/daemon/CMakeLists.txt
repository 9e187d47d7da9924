add_executable(clusterkitd main.cpp)
target_link_libraries(clusterkitd PRIVATE clusterkit_daemon clusterkit_warnings)
# Only the daemon: whoever embeds a node chooses its own allocator. Sanitizers bring theirs.
if(NOT CLUSTERKIT_SANITIZE)
  find_package(PkgConfig REQUIRED)
  pkg_check_modules(JEMALLOC REQUIRED IMPORTED_TARGET jemalloc)
  target_compile_definitions(clusterkitd PRIVATE CLUSTERKIT_JEMALLOC)
  target_sources(clusterkitd PRIVATE allocator.cpp plugin_ends.cpp process_id.cpp)
  target_link_libraries(clusterkitd PRIVATE PkgConfig::JEMALLOC)
endif()
# What is linked in of OpenSSL must not answer for the shared one that a plugin may bring.
target_link_options(clusterkitd PRIVATE -Wl,--exclude-libs,libcrypto.a)
# In the package too, so that a plugin's tests can call it.
install(TARGETS clusterkitd EXPORT ClusterKitDaemon RUNTIME DESTINATION bin)
clusterkit_manual_page(clusterkitd "runs a node of a ClusterKit cluster")
