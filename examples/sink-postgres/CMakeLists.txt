cmake_minimum_required(VERSION 3.25)
project(sink-postgres LANGUAGES CXX)
find_package(ClusterKit REQUIRED)
find_package(PostgreSQL REQUIRED)

# The conformance tests need a server; README.md shows how to run them.
clusterkit_add_plugin(sink-postgres KIND sink SOURCES sink-postgres.cpp LIBRARIES PostgreSQL::PostgreSQL NO_CHECK)
