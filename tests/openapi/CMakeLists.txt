add_executable(openapi_list_api list_api.cpp)
add_dependencies(openapi_list_api clusterkitd plugins)  # the test starts them
target_include_directories(openapi_list_api PRIVATE ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(openapi_list_api PRIVATE clusterkit_api clusterkit_http_test_support GTest::gtest clusterkit_warnings)
set_target_properties(openapi_list_api PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

add_test(NAME openapi COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_openapi ${CMAKE_BINARY_DIR})
set_tests_properties(openapi PROPERTIES LABELS e2e TIMEOUT 480)
