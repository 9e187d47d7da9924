# A project that has ClusterKit as a part, and habits of its own. FETCH has the lines of docs/develop/cpp.md.
cmake_minimum_required(VERSION 3.25)
project(Parent LANGUAGES C CXX)
set(CMAKE_CXX_STANDARD 17)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/programs)
set(BUILD_SHARED_LIBS ON)
add_compile_options(-Wall -Wextra -Wpedantic -Wconversion -Wshadow -Wundef -Werror $<$<COMPILE_LANGUAGE:CXX>:-Wold-style-cast>
  $<$<COMPILE_LANGUAGE:CXX>:-Wuseless-cast>)
file(WRITE ${CMAKE_BINARY_DIR}/include/net/address.hpp "#error ClusterKit has a header of this name, and needs its own")
include_directories(${CMAKE_BINARY_DIR}/include)
enable_testing()

add_library(before own.cpp)
include(${FETCH})
set(CMAKE_CXX_CLANG_TIDY fails-on-files-of-others)
find_package(ClusterKit REQUIRED COMPONENTS node client)
unset(CMAKE_CXX_CLANG_TIDY)
add_library(after own.cpp)

# What builds against the installed package builds here, too. Only `all` needs the library itself.
set(examples ${CMAKE_CURRENT_SOURCE_DIR}/../../../examples)
foreach(project ${examples}/client ${examples}/custom-data ${examples}/kv ${CMAKE_CURRENT_SOURCE_DIR}/../outside)
  get_filename_component(name ${project} NAME)
  add_subdirectory(${project} ${name})
endforeach()
add_test(NAME embedded COMMAND embedded ${CMAKE_BINARY_DIR}/data)

clusterkit_add_plugin(audit KIND sink SOURCES ${examples}/sink-file/sink-file.cpp CHECK --set path={file})
add_test(NAME listed COMMAND ClusterKit::clusterkitd --list-plugins --plugin-path $<TARGET_FILE_DIR:audit>)
set_tests_properties(listed PROPERTIES PASS_REGULAR_EXPRESSION "sink\\.sink-file .*transport\\.zmq ")

# A program that is installed, with the plugins beside it.
install(TARGETS embedded)
install(DIRECTORY ${ClusterKit_PLUGINS}/ DESTINATION lib/clusterkit/plugins)
