# With Debian's Python, as the other tests in Python. `run_image` is part of scripts/test --long.
add_test(NAME image_entrypoint COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/entrypoint_test.py
  WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
set_tests_properties(image_entrypoint PROPERTIES LABELS unit TIMEOUT 60)

add_test(NAME image_pod_network
  COMMAND ${CMAKE_SOURCE_DIR}/tests/machines/isolate ${CMAKE_BINARY_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/pod_network_test.py)
set_tests_properties(image_pod_network PROPERTIES LABELS e2e TIMEOUT 240 SKIP_RETURN_CODE 77)
