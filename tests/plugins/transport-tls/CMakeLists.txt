clusterkit_test(transport_tls_test LABEL unit FOLDERS .
  LINK transport_tls_parts transport_under_test clusterkit_test_support name_service)
# The plugin must find the test's name service.
target_link_options(transport_tls_test PRIVATE -Wl,--undefined=getaddrinfo -Wl,--export-dynamic-symbol=getaddrinfo)
add_dependencies(transport_tls_test transport-tls)
