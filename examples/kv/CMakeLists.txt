cmake_minimum_required(VERSION 4.4)
project(kv LANGUAGES CXX)
find_package(ClusterKit REQUIRED COMPONENTS node)
find_package(Poco REQUIRED COMPONENTS Foundation Net JSON)

add_executable(kv main.cpp server.cpp table.cpp safe_store.cpp fast_store.cpp)
target_link_libraries(kv PRIVATE ClusterKit::node Poco::Net Poco::JSON)
add_executable(kv-load load/main.cpp load/client.cpp load/judge.cpp)
target_link_libraries(kv-load PRIVATE ClusterKit::node Poco::Net Poco::JSON)
