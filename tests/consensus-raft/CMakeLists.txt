# Raft's scenarios: one file per topic of the design's tables; each test's name carries its number.
clusterkit_test_library(raft_test_support FOLDERS support LINK raft_core GTest::gtest)
target_include_directories(raft_test_support PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
clusterkit_test(consensus_raft_test LABEL unit TIMEOUT 300 FOLDERS . parts EXCEPT wire_schema_test.cpp LINK raft_test_support)

# With a sanitizer, the program takes minutes. Its two halves then start first, and run side by side.
if(CLUSTERKIT_SANITIZE)
  set(half "BadNetwork.*:Random.*:Time.*")
  add_test(NAME consensus_raft_test_random COMMAND consensus_raft_test --gtest_filter=${half})
  set_tests_properties(consensus_raft_test PROPERTIES ENVIRONMENT GTEST_FILTER=-${half})
  set_tests_properties(consensus_raft_test consensus_raft_test_random PROPERTIES LABELS unit TIMEOUT 1200 COST 150)
endif()
