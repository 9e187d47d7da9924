cmake_minimum_required(VERSION 4.4)
project(owners LANGUAGES CXX)
find_package(ClusterKit REQUIRED COMPONENTS client)

add_executable(owners main.cpp)
target_link_libraries(owners PRIVATE ClusterKit::client)
