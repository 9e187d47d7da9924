cmake_minimum_required(VERSION 4.4)
project(store LANGUAGES CXX)
find_package(ClusterKit REQUIRED COMPONENTS node)
find_package(Poco REQUIRED COMPONENTS Foundation Net)

add_executable(store store.cpp)
target_link_libraries(store PRIVATE ClusterKit::node Poco::Net)

add_executable(client client.cpp)
target_link_libraries(client PRIVATE ClusterKit::node)
