# The program is its own plugin, so that a test reaches into the database.
clusterkit_test(key_value_store_test LABEL unit SOURCES fake_database.cpp FOLDERS ${CMAKE_CURRENT_SOURCE_DIR} LINK store_under_test)
set_target_properties(key_value_store_test PROPERTIES ENABLE_EXPORTS ON)
