file(GLOB stories CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *_test.js)
foreach(file ${stories})
  string(REGEX REPLACE "(.*)_test.js$" "page_\\1" entry ${file})
  add_test(NAME ${entry} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_page ${CMAKE_BINARY_DIR} ${file})
  # Only one browser runs at a time, so COST starts these early. Otherwise a first run would end by waiting for them alone.
  set_tests_properties(${entry} PROPERTIES LABELS "e2e;page" TIMEOUT 1200 RESOURCE_LOCK browser SKIP_RETURN_CODE 77 COST 50)
endforeach()
