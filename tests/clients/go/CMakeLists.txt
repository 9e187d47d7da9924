find_program(GO go)
if(NOT GO)
  clusterkit_leave_out("the tests of the Go client" Go)
  return()
endif()
set(module ${CMAKE_SOURCE_DIR}/clients/go)
set(go ${CMAKE_CURRENT_SOURCE_DIR}/go ${CMAKE_BINARY_DIR})

# For the stories of tests/clients. Go leaves a program alone that is up to date.
set(driver ${CMAKE_BINARY_DIR}/tests/client_driver_go)
file(GLOB sources CONFIGURE_DEPENDS ${module}/go.mod ${module}/*.go ${module}/internal/driver/*.go ${module}/internal/lease/*.go
  ${module}/internal/known/*.go ${module}/internal/progress/*.go ${module}/internal/address/*.go ${module}/internal/lifetime/*.go
  ${module}/internal/groupmap/*.go ${module}/internal/tokenfile/*.go)
add_custom_command(OUTPUT ${driver} DEPENDS ${sources} WORKING_DIRECTORY ${module}
  COMMAND ${go} build -o ${driver} ./internal/driver
  COMMAND ${CMAKE_COMMAND} -E touch ${driver})
add_custom_target(go_driver DEPENDS ${driver})
foreach(stories clients_stories clients_shards)
  add_dependencies(${stories} go_driver)
  target_compile_definitions(${stories} PRIVATE CLUSTERKIT_GO_DRIVER="${driver}")
endforeach()
add_test(NAME clients_stories_go COMMAND clients_stories)
set_tests_properties(clients_stories_go PROPERTIES LABELS e2e TIMEOUT 480 ENVIRONMENT "GTEST_FILTER=*/go")

add_test(NAME clients_tokens COMMAND /usr/bin/python3 -B -W error ${CMAKE_SOURCE_DIR}/tests/clients/tokens_test.py)
set_tests_properties(clients_tokens PROPERTIES LABELS e2e TIMEOUT 240
  ENVIRONMENT "PYTHONPATH=${CMAKE_SOURCE_DIR}/clients/python/src;DRIVERS=${CMAKE_BINARY_DIR}/tests"
  ENVIRONMENT_MODIFICATION PATH=path_list_prepend:${CMAKE_BINARY_DIR}/bin)

# The tests of tests/operations that run the Go store
set(kv ${CMAKE_BINARY_DIR}/tests/go_kv)
file(GLOB kv_sources CONFIGURE_DEPENDS ${module}/internal/kvstore/*.go)
add_custom_command(OUTPUT ${kv} DEPENDS ${sources} ${kv_sources}
  WORKING_DIRECTORY ${module}
  COMMAND ${go} build -o ${kv} ./internal/kvstore
  COMMAND ${CMAKE_COMMAND} -E touch ${kv})
add_custom_target(go_kv_store ALL DEPENDS ${kv})
set(operations ${CMAKE_SOURCE_DIR}/tests/operations)
add_test(NAME operations_handlers_go COMMAND python3 -B ${operations}/handlers_test.py ${CMAKE_BINARY_DIR} --busy-machine --rows long go)
set_tests_properties(operations_handlers_go PROPERTIES LABELS e2e TIMEOUT 2400 COST 300)
add_test(NAME operations_handlers_go_short
  COMMAND python3 -B ${operations}/handlers_test.py ${CMAKE_BINARY_DIR} --busy-machine --rows short go)
add_test(NAME operations_handlers_callbacks COMMAND python3 -B ${operations}/handlers_test.py ${CMAKE_BINARY_DIR}
  --busy-machine --rows short --in-turns page-python page-go embedded-callbacks)
foreach(name copy_waits forwarding rollouts)
  add_test(NAME operations_${name} COMMAND python3 -B ${operations}/${name}_test.py ${CMAKE_BINARY_DIR})
endforeach()
set_tests_properties(operations_handlers_go_short operations_handlers_callbacks operations_copy_waits operations_forwarding
  operations_rollouts PROPERTIES LABELS e2e TIMEOUT 900 COST 100)

add_test(NAME clients_go COMMAND ${go} test -count=1 . ./internal/address ./internal/blackbox
  ./internal/doccheck ./internal/known ./internal/lease ./internal/progress WORKING_DIRECTORY ${module})
set_tests_properties(clients_go PROPERTIES LABELS unit TIMEOUT 480)

add_test(NAME clients_go_nodes COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run ${CMAKE_BINARY_DIR} ./clusterkittest ./internal/stories)
add_test(NAME clients_go_store COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run ${CMAKE_BINARY_DIR} ./examples/store)
add_test(NAME clients_go_readme COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_readme ${CMAKE_BINARY_DIR})
set_tests_properties(clients_go_nodes clients_go_store clients_go_readme PROPERTIES LABELS e2e TIMEOUT 480)
