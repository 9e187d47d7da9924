cmake_minimum_required(VERSION 3.25)
project(sink-file LANGUAGES CXX)
# For a sink that calls its node, add COMPONENTS client here, and LIBRARIES ClusterKit::client below.
find_package(ClusterKit REQUIRED)

# CHECK: ctest runs `clusterkit check-plugin` on it with these options. Change them when the plugin's options change.
# It looks for events in {file}, or at the HTTP server {url}. {dir}/NAME is a file that it does not search.
clusterkit_add_plugin(sink-file KIND sink SOURCES sink-file.cpp CHECK --set path={file})

# The daemon finds the plugin and takes the sample section. Nothing is started, and no event is delivered.
enable_testing()
set(daemon $<TARGET_FILE:ClusterKit::clusterkitd> --plugin-path ${CMAKE_BINARY_DIR})
add_test(NAME listed COMMAND ${daemon} --list-plugins)
set_tests_properties(listed PROPERTIES PASS_REGULAR_EXPRESSION "sink\\.sink-file ")
# The check creates the sink. It reads a copy of the file, so that relative paths lead into the build directory.
configure_file(sink-file.ini sample.ini COPYONLY)
add_test(NAME configured COMMAND ${daemon} --check-config --config ${CMAKE_CURRENT_BINARY_DIR}/sample.ini)
