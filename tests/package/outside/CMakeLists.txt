cmake_minimum_required(VERSION 3.25)
project(Outside LANGUAGES CXX)

foreach(release 0.1 0.1.0 0.2 0.3 0.4)
  find_package(ClusterKit ${release} REQUIRED COMPONENTS node)
endforeach()

add_executable(embedded embedded.cpp)
target_link_libraries(embedded PRIVATE ClusterKit::node)
