clusterkit_test(checks_test LABEL unit
  SOURCES check_schedule_test.cpp http_check_test.cpp probe_test.cpp
  LINK clusterkit_checks clusterkit_test_support test_authority)
