foreach(family IPv4 IPv6)
  string(TOLOWER machines_${family} name)
  add_test(NAME ${name}
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/isolate ${CMAKE_BINARY_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/guides_test.py ${family})
  set_tests_properties(${name} PROPERTIES LABELS e2e TIMEOUT 480 SKIP_RETURN_CODE 77)
endforeach()
add_test(NAME machines_addresses
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/isolate ${CMAKE_BINARY_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/addresses_test.py)
set_tests_properties(machines_addresses PROPERTIES LABELS e2e TIMEOUT 480 SKIP_RETURN_CODE 77)
