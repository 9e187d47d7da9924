# What other projects get, by find_package(ClusterKit) or by FetchContent: ClusterKit::headers and clusterkit_add_plugin() for
# plugins, ClusterKit::clusterkitd and ClusterKit::check_plugin for their tests, ClusterKit::node for programs that run a node
# inside, ClusterKit::client for those that ask one.

# clusterkit_public(NAME LIBRARY): ClusterKit::NAME has the public headers and LIBRARY to link, and nothing else of it.
function(clusterkit_public name library)
  add_library(clusterkit_public_${name} INTERFACE)
  add_library(ClusterKit::${name} ALIAS clusterkit_public_${name})
  target_link_libraries(clusterkit_public_${name} INTERFACE ClusterKit::headers $<LINK_ONLY:${library}>)
  target_compile_features(clusterkit_public_${name} INTERFACE cxx_std_20)
  if(Poco_VERSION VERSION_LESS 1.13)  # for a surrounding project that uses Poco itself
    target_include_directories(clusterkit_public_${name} SYSTEM INTERFACE $<BUILD_LOCAL_INTERFACE:${PROJECT_SOURCE_DIR}/cmake/poco>)
  endif()
  set_target_properties(clusterkit_public_${name} PROPERTIES EXPORT_NAME ${name})
  install(TARGETS clusterkit_public_${name} EXPORT ClusterKitTargets)
endfunction()
clusterkit_public(client clusterkit_client)
clusterkit_public(node clusterkit_embedded)
add_executable(ClusterKit::clusterkitd ALIAS clusterkitd)
add_executable(ClusterKit::check_plugin ALIAS clusterkit_kit)

# For NodeOptions::pluginPath: a program that runs a node lies in a folder of its own.
target_compile_definitions(clusterkit_public_node INTERFACE
  $<BUILD_INTERFACE:CLUSTERKIT_PLUGINS="${CLUSTERKIT_PLUGIN_DIR}">
  $<INSTALL_INTERFACE:CLUSTERKIT_PLUGINS="$<INSTALL_PREFIX>/lib/clusterkit/plugins">)
add_dependencies(clusterkit_public_node clusterkit_plugins clusterkit_sink_program)
if(NOT PROJECT_IS_TOP_LEVEL)
  set(ClusterKit_PLUGINS ${CLUSTERKIT_PLUGIN_DIR} PARENT_SCOPE)
endif()

include(CMakePackageConfigHelpers)
set(package_dir lib/cmake/ClusterKit)
set(built_package ${PROJECT_BINARY_DIR}/${package_dir})
foreach(set Headers Targets Daemon)
  install(EXPORT ClusterKit${set} NAMESPACE ClusterKit:: DESTINATION ${package_dir} COMPONENT development)
endforeach()
configure_package_config_file(cmake/ClusterKitConfig.cmake.in
  ${built_package}/ClusterKitConfig.cmake INSTALL_DESTINATION ${package_dir})
# A program that was written against an earlier release builds with this one.
write_basic_package_version_file(${built_package}/ClusterKitConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${built_package}/ClusterKitConfig.cmake ${built_package}/ClusterKitConfigVersion.cmake
  cmake/ClusterKitPlugin.cmake cmake/plugin.map DESTINATION ${package_dir} COMPONENT development)

# The build directory serves as CMAKE_PREFIX_PATH too.
if(PROJECT_IS_TOP_LEVEL)
  foreach(set Headers Targets Daemon)
    export(EXPORT ClusterKit${set} NAMESPACE ClusterKit:: FILE ${built_package}/ClusterKit${set}.cmake)
  endforeach()
  export(TARGETS clusterkit_warnings NAMESPACE ClusterKit:: FILE ${built_package}/ClusterKitBuildOnly.cmake)
  foreach(file ClusterKitPlugin.cmake plugin.map)
    configure_file(cmake/${file} ${built_package}/${file} COPYONLY)
  endforeach()
endif()

# The same for builds without CMake.
include(PkgConfig)
clusterkit_pkg_config(clusterkit clusterkit_embedded "A cluster node inside a C++20 program")
clusterkit_pkg_config(clusterkit-client clusterkit_client "Asks the nodes of a ClusterKit cluster, from a C++20 program")

install(FILES config/clusterkit.ini config/clusterkit.xml config/starter.ini DESTINATION share/clusterkit/config)
