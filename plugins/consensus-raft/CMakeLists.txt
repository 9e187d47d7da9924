# The Raft core and its wire format: pure code, no plugin boundary. The plugin itself is the driver around it.
file(GLOB RAFT_CORE_SOURCES CONFIGURE_DEPENDS
  ${CMAKE_CURRENT_SOURCE_DIR}/core/*.cpp ${CMAKE_CURRENT_SOURCE_DIR}/wire/*.cpp)
# The parts come last, so that the sources of the class Raft stay in one unit of the unity build.
file(GLOB RAFT_PART_SOURCES CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/core/parts/*.cpp)
add_library(raft_core STATIC ${RAFT_CORE_SOURCES} ${RAFT_PART_SOURCES})
target_include_directories(raft_core PUBLIC ${CMAKE_CURRENT_SOURCE_DIR}/core ${CMAKE_CURRENT_SOURCE_DIR}/wire)
target_link_libraries(raft_core PUBLIC ClusterKit::headers PRIVATE clusterkit_warnings)

# The plugin: the driver between the core and the host.
file(GLOB RAFT_DRIVER_SOURCES CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/driver/*.cpp)
clusterkit_add_plugin(consensus-raft KIND consensus SOURCES ${RAFT_DRIVER_SOURCES}
  LIBRARIES raft_core clusterkit_warnings)
