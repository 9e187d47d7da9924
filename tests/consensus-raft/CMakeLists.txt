# Raft's scenarios: one file per topic of the design's tables; each test's name carries its number.
clusterkit_test_library(raft_test_support FOLDERS support LINK raft_core GTest::gtest)
target_include_directories(raft_test_support PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
clusterkit_test(consensus_raft_test LABEL unit TIMEOUT 300 FOLDERS . EXCEPT wire_schema_test.cpp LINK raft_test_support)
set_tests_properties(consensus_raft_test PROPERTIES COST 50)  # It starts first in scripts/test --sanitized, where it takes longest.
