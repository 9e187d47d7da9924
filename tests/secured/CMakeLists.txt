add_test(NAME secured COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_secured ${CMAKE_BINARY_DIR})
set_tests_properties(secured PROPERTIES LABELS e2e TIMEOUT 600)
