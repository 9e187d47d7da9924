# With Debian's Python, because scripts/install-deps installs setuptools for it.
add_test(NAME clients_python COMMAND /usr/bin/python3 -W error -m unittest discover -s tests
  WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}/clients/python)
set_tests_properties(clients_python PROPERTIES LABELS unit TIMEOUT 480 ENVIRONMENT "PYTHONPATH=src;PYTHONDONTWRITEBYTECODE=1")

add_test(NAME clients_python_stores COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_stores ${CMAKE_BINARY_DIR})
add_test(NAME clients_python_disasters COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_disasters ${CMAKE_BINARY_DIR})
add_test(NAME clients_python_groups COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_groups ${CMAKE_BINARY_DIR})
add_test(NAME clients_python_forks COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_forks ${CMAKE_BINARY_DIR})
add_test(NAME clients_python_signals COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_signals ${CMAKE_BINARY_DIR})
add_test(NAME clients_python_closing COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_closing ${CMAKE_BINARY_DIR})
add_test(NAME clients_python_green COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_green ${CMAKE_BINARY_DIR})
set_tests_properties(clients_python_stores clients_python_disasters clients_python_groups clients_python_forks clients_python_signals
  clients_python_closing clients_python_green PROPERTIES LABELS e2e TIMEOUT 480)

add_test(NAME clients_python_testing COMMAND /usr/bin/python3 -B -W error ${CMAKE_CURRENT_SOURCE_DIR}/testing_test.py)
set_tests_properties(clients_python_testing PROPERTIES LABELS e2e TIMEOUT 480
  ENVIRONMENT PYTHONPATH=${CMAKE_SOURCE_DIR}/clients/python/src
  ENVIRONMENT_MODIFICATION PATH=path_list_prepend:${CMAKE_BINARY_DIR}/bin)
