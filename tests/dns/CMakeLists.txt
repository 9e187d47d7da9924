clusterkit_test(dns_test LABEL unit
  SOURCES packet_cache_test.cpp packet_test.cpp server_test.cpp zone_test.cpp
  LINK clusterkit_dns clusterkit_state)
