# COST starts these long tests early, so that a first run does not end by waiting for them alone.
add_test(NAME e2e_rolling_swap COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/swap_test.py ${CMAKE_BINARY_DIR})
set_tests_properties(e2e_rolling_swap PROPERTIES LABELS e2e TIMEOUT 600 COST 100)
if(CLUSTERKIT_SANITIZE)
  set_tests_properties(e2e_rolling_swap PROPERTIES TIMEOUT 1500 ENVIRONMENT CLUSTERKIT_SANITIZED=1)
endif()

# Builds DIRECTORY/consensus-NAME.so from plainer_consensus.c.
function(plainer_consensus target name directory)
  add_library(${target} MODULE plainer_consensus.c)
  target_compile_definitions(${target} PRIVATE _GNU_SOURCE NAME="${name}" BASE="$<TARGET_FILE:consensus-${name}>" ${ARGN})
  target_link_libraries(${target} PRIVATE ClusterKit::headers clusterkit_warnings ${CMAKE_DL_LIBS})
  set_target_properties(${target} PROPERTIES PREFIX "" OUTPUT_NAME consensus-${name}
    LIBRARY_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/${directory})
  add_dependencies(${target} consensus-${name})
endfunction()

if(TARGET consensus-etcd)
  plainer_consensus(etcd-without-probe etcd without-probe)
  plainer_consensus(etcd-without-recovery etcd without-recovery WITHOUT_RECOVERY)
  plainer_consensus(etcd-with-votes etcd with-votes WITHOUT_RECOVERY NODES_VOTE)
  plainer_consensus(raft-without-recovery raft without-recovery WITHOUT_RECOVERY)
  add_test(NAME e2e_swap_by_trial COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/trial_test.py ${CMAKE_BINARY_DIR}
    $<TARGET_FILE:etcd-without-probe>)
  add_test(NAME e2e_swap_by_shift COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/shift_test.py ${CMAKE_BINARY_DIR}
    $<TARGET_FILE_DIR:raft-without-recovery> $<TARGET_FILE_DIR:etcd-with-votes>)
  set_tests_properties(e2e_swap_by_trial e2e_swap_by_shift PROPERTIES LABELS e2e TIMEOUT 600 COST 100)
  if(CLUSTERKIT_SANITIZE)
    set_tests_properties(e2e_swap_by_trial e2e_swap_by_shift PROPERTIES TIMEOUT 1500 ENVIRONMENT CLUSTERKIT_SANITIZED=1)
  endif()
endif()
