clusterkit_test(store_sqlite_test LABEL unit TIMEOUT 300
  SOURCES altered_folder_test.cpp crash_test.cpp damage_test.cpp disk_full_test.cpp fault_vfs.cpp high_water_test.cpp log_files_test.cpp log_rows_test.cpp
          log_shape_test.cpp look_alikes.cpp old_formats.cpp recovery_test.cpp reopen_test.cpp snapshot_database_test.cpp space_test.cpp store_model.cpp
  LINK store_under_test store_sqlite_parts)
add_dependencies(store_sqlite_test store-sqlite)

# Its own program, because it stands in front of the C library's file calls: the plugin and SQLite must find
# them among its exported symbols.
clusterkit_test(store_sqlite_power_test OWN_HEADERS LABEL unit TIMEOUT 900
  SOURCES disk_model.cpp format_upgrade_test.cpp full_at_any_change_test.cpp journal_random_test.cpp look_alike_test.cpp look_alikes.cpp
          old_formats.cpp power_loss_test.cpp store_model.cpp volatile_calls.cpp volatile_disk.cpp
  LINK store_under_test store_sqlite_parts ${CMAKE_DL_LIBS})
target_compile_definitions(store_sqlite_power_test PRIVATE CLUSTERKIT_FORMATS_DIR="${CMAKE_SOURCE_DIR}/tests/formats")
set_target_properties(store_sqlite_power_test PROPERTIES ENABLE_EXPORTS ON)
add_dependencies(store_sqlite_power_test store-sqlite)
if(CLUSTERKIT_SANITIZE STREQUAL "thread")  # a new start for each change of the disk would take half an hour there
  set_tests_properties(store_sqlite_power_test PROPERTIES ENVIRONMENT GTEST_FILTER=-*Any*)
endif()
