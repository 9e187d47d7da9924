if(NOT TARGET store-rocksdb)
  return()
endif()
clusterkit_test(store_rocksdb_test LABEL unit SOURCES files_test.cpp full_disk_test.cpp node_test.cpp resources_test.cpp
  LINK store_under_test clusterkit_e2e_support)
add_dependencies(store_rocksdb_test clusterkitd plugins)

# Its own program, because the volatile disk stands in front of the C library's file calls.
set(shared ../store-sqlite)
clusterkit_test(store_rocksdb_volatile_test OWN_HEADERS LABEL unit
  SOURCES full_at_any_change_test.cpp ${shared}/disk_model.cpp ${shared}/store_model.cpp ${shared}/volatile_calls.cpp ${shared}/volatile_disk.cpp
  LINK store_under_test ${CMAKE_DL_LIBS})
set_target_properties(store_rocksdb_volatile_test PROPERTIES ENABLE_EXPORTS ON)
