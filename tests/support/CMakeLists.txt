add_library(clusterkit_test_support STATIC dripping_server.cpp http.cpp process.cpp)
clusterkit_precompile(clusterkit_test_support)
target_include_directories(clusterkit_test_support PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(clusterkit_test_support PRIVATE clusterkit_warnings)

# For programs whose plugins ask it, too: they find it when the program exports it (ENABLE_EXPORTS).
add_library(name_service STATIC name_service.cpp)
target_include_directories(name_service PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(name_service PRIVATE clusterkit_warnings ${CMAKE_DL_LIBS})

# Makes certificates.
add_library(test_authority STATIC test_authority.cpp)
clusterkit_precompile(test_authority)
target_include_directories(test_authority PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(test_authority PRIVATE clusterkit_warnings OpenSSL::Crypto)

add_library(etcd_servers STATIC etcd_servers.cpp)
clusterkit_precompile(etcd_servers)
target_compile_definitions(etcd_servers PUBLIC CLUSTERKIT_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
target_link_libraries(etcd_servers PUBLIC clusterkit_test_support PRIVATE clusterkit_warnings)

# The test preset tsan has every process write its reports to this directory, and a report there fails the run.
if(CLUSTERKIT_SANITIZE STREQUAL "thread")
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/CTestCustom.cmake CONTENT [[
set(CTEST_CUSTOM_PRE_TEST "\"@CMAKE_CURRENT_SOURCE_DIR@/tsan_reports\" clear \"@CMAKE_BINARY_DIR@/reports\"")
set(CTEST_CUSTOM_POST_TEST "\"@CMAKE_CURRENT_SOURCE_DIR@/tsan_reports\" check \"@CMAKE_BINARY_DIR@/reports\"")
]] @ONLY)
endif()
