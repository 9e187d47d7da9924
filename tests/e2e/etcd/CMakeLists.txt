if(NOT TARGET consensus-etcd)
  return()
endif()
clusterkit_test(e2e_etcd_test LABEL e2e TIMEOUT 300 BY_FILE FOLDERS . LINK torture_parts)
add_dependencies(e2e_etcd_test clusterkitd clusterkit_cli plugins consensus-etcd)

add_test(NAME e2e_etcd_move COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run_move ${CMAKE_BINARY_DIR})
set_tests_properties(e2e_etcd_move PROPERTIES LABELS e2e TIMEOUT 480)
