# The rules for stores that keep the partitions' data beside their nodes.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
clusterkit_library(clusterkit_sharding SOURCES ${sources} LINK clusterkit_state clusterkit_host PRIVATE_LINK Poco::Foundation)
