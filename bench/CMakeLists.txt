find_package(benchmark REQUIRED)

# clusterkit_bench(NAME SOURCES... LINK libraries...): one Google Benchmark binary.
function(clusterkit_bench name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  target_include_directories(${name} PRIVATE ${CMAKE_SOURCE_DIR}/core)
  target_link_libraries(${name} PRIVATE ClusterKit::headers clusterkit_warnings ${ARG_LINK} benchmark::benchmark)
endfunction()

clusterkit_bench(lookup_bench SOURCES lookup_bench.cpp LINK clusterkit_placement Poco::Foundation)
clusterkit_bench(hashing_bench SOURCES hashing_bench.cpp LINK clusterkit_placement)
clusterkit_bench(plan_bench SOURCES plan_bench.cpp LINK clusterkit_placement)
clusterkit_bench(apply_bench SOURCES apply_bench.cpp LINK clusterkit_state)

# The application store for rebalance.py.
find_package(Poco REQUIRED COMPONENTS Net)
add_executable(memory_store memory_store.cpp)
target_include_directories(memory_store SYSTEM PRIVATE ${CMAKE_SOURCE_DIR}/examples)
target_link_libraries(memory_store PRIVATE ClusterKit::node clusterkit_warnings Poco::Net)
add_dependencies(memory_store clusterkitd plugins)

# The embedded program for callbacks.py.
add_executable(callback_node callback_programs/program.cpp)
target_link_libraries(callback_node PRIVATE ClusterKit::node clusterkit_warnings)
add_dependencies(callback_node clusterkitd plugins)

# The C++ client's program for waiting.py.
add_executable(waiting_client waiters/programs/client.cpp)
target_link_libraries(waiting_client PRIVATE ClusterKit::client clusterkit_warnings)
add_dependencies(waiting_client clusterkitd clusterkit_cli plugins)

# The server for store_stop.py.
add_executable(example_store ${CMAKE_SOURCE_DIR}/examples/sharded-store/store.cpp)
target_link_libraries(example_store PRIVATE ClusterKit::node Poco::Net)
target_compile_definitions(example_store PRIVATE CLUSTERKIT_PLUGINS="${CLUSTERKIT_PLUGIN_DIR}")
add_dependencies(example_store plugins)

# Drives the plugin's file as the contract suite does.
set(contract ${CMAKE_SOURCE_DIR}/tests/contract)
clusterkit_bench(store_bench
  SOURCES store_bench.cpp ${contract}/support/fake_host.cpp ${contract}/support/plugin_file.cpp
          ${contract}/store/store_under_test.cpp
  LINK Threads::Threads ${CMAKE_DL_LIBS})
target_include_directories(store_bench PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_compile_definitions(store_bench PRIVATE CLUSTERKIT_PLUGINS="${CLUSTERKIT_PLUGIN_DIR}" CLUSTERKIT_OPTIONAL_STORES="")
add_dependencies(store_bench store-sqlite)

# A load generator: starts a daemon and opens thousands of event streams to it.
set(support ${CMAKE_SOURCE_DIR}/tests/support)
add_executable(watchers watchers.cpp stream_clients.cpp ${support}/http.cpp ${support}/process.cpp)
target_include_directories(watchers PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(watchers PRIVATE clusterkit_warnings Threads::Threads)
target_compile_definitions(watchers PRIVATE CLUSTERKIT_DAEMON="$<TARGET_FILE:clusterkitd>")
add_dependencies(watchers clusterkitd store-sqlite transport-zmq consensus-raft)

# Kills leaders of a cluster of three daemons.
find_package(GTest REQUIRED)
find_package(Poco REQUIRED COMPONENTS Foundation JSON)
set(e2e ${CMAKE_SOURCE_DIR}/tests/e2e/support)
add_executable(leader_change leader_change.cpp ${e2e}/test_cluster.cpp ${support}/etcd_servers.cpp ${support}/http.cpp ${support}/process.cpp)
target_include_directories(leader_change PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(leader_change
  PRIVATE clusterkit_warnings Poco::JSON Poco::Foundation GTest::gtest Threads::Threads)
target_compile_definitions(leader_change PRIVATE
  CLUSTERKIT_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}" CLUSTERKIT_SOURCE_DIR="${CMAKE_SOURCE_DIR}"
  CLUSTERKIT_BUILD_DIR="${CMAKE_BINARY_DIR}")
add_dependencies(leader_change clusterkitd plugins optional_plugins)

# The same work on one cluster each of ClusterKit, ZooKeeper, etcd and Consul.
find_package(PkgConfig REQUIRED)
pkg_check_modules(NGHTTP2 REQUIRED IMPORTED_TARGET libnghttp2)
add_executable(throughput load/throughput.cpp load/clientv3.cpp load/closed_loop.cpp load/grpc_wire.cpp load/http_wire.cpp
  load/consul_servers.cpp load/consul_wire.cpp load/discovery.cpp load/comparison.cpp load/zookeeper_servers.cpp load/zookeeper_wire.cpp
  load/least_cluster.cpp load/machine.cpp load/round.cpp load/settings.cpp ${e2e}/test_cluster.cpp
  ${support}/etcd_servers.cpp ${support}/http.cpp ${support}/process.cpp ${support}/test_authority.cpp)
target_include_directories(throughput PRIVATE ${CMAKE_CURRENT_SOURCE_DIR} ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(throughput
  PRIVATE clusterkit_warnings clusterkit_http_common clusterkit_tls OpenSSL::Crypto PkgConfig::NGHTTP2 Poco::Net Poco::JSON Poco::Foundation GTest::gtest Threads::Threads)
target_compile_definitions(throughput PRIVATE
  CLUSTERKIT_BIN_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}" CLUSTERKIT_SOURCE_DIR="${CMAKE_SOURCE_DIR}"
  CLUSTERKIT_BUILD_DIR="${CMAKE_BINARY_DIR}")
add_dependencies(throughput clusterkitd plugins)

# The least that a replicated put can cost, as a cluster of its own.
add_executable(least_node load/least_node.cpp)
target_include_directories(least_node PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(least_node PRIVATE clusterkit_warnings)
target_compile_definitions(throughput PRIVATE CLUSTERKIT_LEAST_NODE="$<TARGET_FILE:least_node>")
add_dependencies(throughput least_node)

# Its second client of etcd, where Go and etcd's own library are installed. Debian keeps Go's sources in one tree.
set(clientv3 ${CMAKE_CURRENT_BINARY_DIR}/clientv3)
target_compile_definitions(throughput PRIVATE CLUSTERKIT_CLIENTV3="${clientv3}")
find_program(GO go)
if(GO AND EXISTS /usr/share/gocode/src/go.etcd.io/etcd/clientv3)
  add_custom_command(
    OUTPUT ${clientv3}
    COMMAND ${CMAKE_COMMAND} -E env GO111MODULE=off GOPATH=/usr/share/gocode GOCACHE=${CMAKE_CURRENT_BINARY_DIR}/go-cache
            ${GO} build -o ${clientv3} ${CMAKE_CURRENT_SOURCE_DIR}/load/clientv3/main.go
    DEPENDS load/clientv3/main.go)
  add_custom_target(etcd_clientv3 DEPENDS ${clientv3})
  add_dependencies(throughput etcd_clientv3)
endif()
