# Projects outside the tree: against this build, installed into a folder, and with ClusterKit as a part that they fetch by git.
# Not under a sanitizer, whose run-time such a project does not have.
if(CLUSTERKIT_SANITIZE)
  return()
endif()
add_test(NAME package COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/outside_project ${CMAKE_BINARY_DIR} ${CMAKE_CURRENT_BINARY_DIR})
add_test(NAME package_parent COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/parent_project ${CMAKE_CURRENT_BINARY_DIR})
add_test(NAME package_checked COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/checked_project ${CMAKE_BINARY_DIR} ${CMAKE_CURRENT_BINARY_DIR})
add_test(NAME package_build_tree COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/build_tree ${CMAKE_BINARY_DIR})
set_tests_properties(package package_build_tree package_parent package_checked PROPERTIES LABELS e2e TIMEOUT 900)

add_test(NAME package_with_poco COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/project_with_poco ${CMAKE_BINARY_DIR})
set_tests_properties(package_with_poco PROPERTIES LABELS e2e TIMEOUT 240 SKIP_RETURN_CODE 77)

add_test(NAME package_bundled_runtime COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/bundled_runtime ${CMAKE_BINARY_DIR})
set_tests_properties(package_bundled_runtime PROPERTIES LABELS e2e TIMEOUT 60)
