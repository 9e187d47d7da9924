add_library(clusterkit_formats STATIC every_command.cpp every_event.cpp every_message.cpp history.cpp later_commands.cpp)
target_include_directories(clusterkit_formats PUBLIC ${CMAKE_SOURCE_DIR}/tests)
target_link_libraries(clusterkit_formats PUBLIC clusterkit_controller PRIVATE clusterkit_warnings)

clusterkit_test(formats_test LABEL unit SOURCES backup_test.cpp formats_test.cpp messages_test.cpp LINK clusterkit_formats)
target_compile_definitions(formats_test PRIVATE CLUSTERKIT_FORMATS_DIR="${CMAKE_CURRENT_SOURCE_DIR}")

# Writes these files for the present version; the README says when.
add_executable(write_formats write_formats.cpp data_directory.cpp)
target_link_libraries(write_formats PRIVATE clusterkit_formats clusterkit_e2e_support clusterkit_warnings)
set_target_properties(write_formats PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
add_dependencies(write_formats clusterkitd plugins)

set(variants sqlite)
if(TARGET store-rocksdb)
  list(APPEND variants rocksdb)
endif()
if(TARGET consensus-etcd)
  list(APPEND variants etcd)
endif()
foreach(variant ${variants})
  add_test(NAME old_data_${variant} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/plugin_data_test.py ${CMAKE_BINARY_DIR} ${variant})
  set_tests_properties(old_data_${variant} PROPERTIES LABELS e2e TIMEOUT 480)
endforeach()

add_test(NAME refusal_texts COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/refusal_texts_test.py)
set_tests_properties(refusal_texts PROPERTIES LABELS unit TIMEOUT 120)
