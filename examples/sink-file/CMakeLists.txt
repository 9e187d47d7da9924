cmake_minimum_required(VERSION 3.25)
project(sink-file LANGUAGES CXX)
find_package(ClusterKit REQUIRED)

# CHECK: ctest runs `clusterkit check-plugin` on it.
clusterkit_add_plugin(sink-file KIND sink SOURCES sink-file.cpp CHECK --set path={file})

# The daemon finds the plugin and takes the sample section. Nothing is started, and no event is delivered.
enable_testing()
set(daemon $<TARGET_FILE:ClusterKit::clusterkitd> --plugin-path ${CMAKE_BINARY_DIR})
add_test(NAME listed COMMAND ${daemon} --list-plugins)
set_tests_properties(listed PROPERTIES PASS_REGULAR_EXPRESSION "sink\\.sink-file ")
# The check creates the sink, and this one opens its file then.
add_test(NAME configured COMMAND ${daemon} --check-config --config ${CMAKE_SOURCE_DIR}/sink-file.ini
  --set sink.sink-file.path=${CMAKE_BINARY_DIR}/events.jsonl)
