find_package(PkgConfig REQUIRED)
pkg_search_module(LUA54 REQUIRED IMPORTED_TARGET GLOBAL lua5.4 lua-5.4 lua54 lua>=5.4)

# Everything but the registration, so that the tests can link its parts.
file(GLOB sources CONFIGURE_DEPENDS *.cpp lua/*.cpp)
list(FILTER sources EXCLUDE REGEX "/plugin.cpp$")
add_library(hooks_script_parts STATIC ${sources})
target_include_directories(hooks_script_parts PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(hooks_script_parts PUBLIC ClusterKit::headers clusterkit_os PkgConfig::LUA54 Threads::Threads
  PRIVATE Poco::JSON clusterkit_warnings)
target_compile_options(hooks_script_parts PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fno-gnu-unique>)
if(CLUSTERKIT_SANITIZE STREQUAL "address")
  # Whether an object's memory can be read is asked with a pipe, which fails in the test that uses up all descriptors.
  target_compile_options(hooks_script_parts PUBLIC -fno-sanitize=vptr)
  target_compile_options(clusterkit_os PRIVATE -fno-sanitize=vptr)
endif()

clusterkit_add_plugin(hooks-script KIND sink SOURCES plugin.cpp LIBRARIES hooks_script_parts clusterkit_warnings)
