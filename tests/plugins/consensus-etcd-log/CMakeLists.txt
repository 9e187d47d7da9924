# The disk, the wires and the fake etcd are the simulation's.
clusterkit_test(etcd_log_test LABEL unit SOURCES story.cpp FOLDERS ${CMAKE_CURRENT_SOURCE_DIR} LINK simulation_parts)
