cmake_minimum_required(VERSION 3.25)
project(store-lmdb LANGUAGES CXX)
find_package(ClusterKit REQUIRED)
find_package(Threads REQUIRED)
find_library(LMDB lmdb REQUIRED)  # Debian: liblmdb-dev

# CHECK: ctest runs `clusterkit check-plugin` on it.
clusterkit_add_plugin(store-lmdb KIND store SOURCES store-lmdb.cpp LIBRARIES ${LMDB} Threads::Threads CHECK)

# The daemon finds the plugin and takes the sample configuration. Nothing is started.
enable_testing()
set(daemon $<TARGET_FILE:ClusterKit::clusterkitd> --plugin-path ${CMAKE_BINARY_DIR})
add_test(NAME listed COMMAND ${daemon} --list-plugins)
set_tests_properties(listed PROPERTIES PASS_REGULAR_EXPRESSION "store\\.store-lmdb ")
add_test(NAME configured COMMAND ${daemon} --check-config --config ${CMAKE_SOURCE_DIR}/store-lmdb.ini)
