foreach(family IPv4 IPv6)
  string(TOLOWER machines_${family} name)
  add_test(NAME ${name}
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/isolate ${CMAKE_BINARY_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/guides_test.py ${family})
  set_tests_properties(${name} PROPERTIES LABELS e2e TIMEOUT 480 SKIP_RETURN_CODE 77)
endforeach()
add_test(NAME machines_security
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/isolate ${CMAKE_BINARY_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/security_test.py)
add_test(NAME machines_addresses
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/isolate ${CMAKE_BINARY_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/addresses_test.py)
set_tests_properties(machines_addresses machines_security PROPERTIES LABELS e2e TIMEOUT 480 SKIP_RETURN_CODE 77)
add_test(NAME machines_checks
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/isolate ${CMAKE_BINARY_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/checks_test.py)
set_tests_properties(machines_checks PROPERTIES LABELS e2e TIMEOUT 480 SKIP_RETURN_CODE 77)
