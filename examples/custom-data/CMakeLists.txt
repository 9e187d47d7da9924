cmake_minimum_required(VERSION 4.4)
project(custom-data LANGUAGES CXX)
find_package(ClusterKit REQUIRED COMPONENTS node)
find_package(Poco REQUIRED COMPONENTS Foundation Net JSON)

add_executable(custom-data main.cpp routes.cpp shared_data.cpp)
target_link_libraries(custom-data PRIVATE ClusterKit::node Poco::Net Poco::JSON)
