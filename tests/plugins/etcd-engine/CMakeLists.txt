if(NOT TARGET etcd_engine)
  return()
endif()
clusterkit_test(etcd_engine_test LABEL unit FOLDERS . LINK etcd_engine contract_support etcd_servers test_authority name_service)
