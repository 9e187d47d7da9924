# The log on an engine. It needs no gRPC, so the simulation and its own tests have it in every build.
file(GLOB sources CONFIGURE_DEPENDS *.cpp follow/*.cpp lead/*.cpp node/*.cpp wire/*.cpp)
add_library(etcd_log STATIC ${sources})
clusterkit_precompile(etcd_log)
target_include_directories(etcd_log PUBLIC ${CMAKE_CURRENT_SOURCE_DIR}/..)
target_link_libraries(etcd_log PUBLIC ClusterKit::headers PRIVATE clusterkit_warnings)
set_target_properties(etcd_log PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
