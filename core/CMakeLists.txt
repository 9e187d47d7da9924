# The folders of core, from the bottom up: each may include only folders above it in this file (cmake/Folders.cmake).
add_library(clusterkit_headers INTERFACE)
add_library(ClusterKit::headers ALIAS clusterkit_headers)
target_include_directories(clusterkit_headers INTERFACE
  $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include> $<INSTALL_INTERFACE:include>)
set_target_properties(clusterkit_headers PROPERTIES EXPORT_NAME headers)
install(TARGETS clusterkit_headers EXPORT ClusterKitHeaders)
install(DIRECTORY include/clusterkit DESTINATION include COMPONENT development FILES_MATCHING PATTERN "*.h" PATTERN "*.hpp")

find_package(Boost 1.74 CONFIG REQUIRED)
find_package(prometheus-cpp REQUIRED)
find_package(PkgConfig REQUIRED)
include(Embed)
include(Folders)

# Foundations
clusterkit_folder(base LINK $<BUILD_INTERFACE:Boost::headers> OpenSSL::Crypto Poco::JSON Poco::Foundation)
clusterkit_folder(os)
clusterkit_folder(net USES os EXPOSES Threads::Threads LINK Poco::Net Poco::Foundation)
clusterkit_folder(tls USES os EXPOSES Threads::Threads OpenSSL::SSL OpenSSL::Crypto)
clusterkit_folder(placement PURE USES base LINK Poco::Foundation)
clusterkit_folder(runtime USES base os EXPOSES Threads::Threads)
clusterkit_folder(options USES base)
clusterkit_folder(pattern PURE USES base)

# The plugin host
clusterkit_folder(host/loader IN host USES os options LINK Boost::headers Poco::Foundation ${CMAKE_DL_LIBS})
clusterkit_folder(host/instance IN host USES runtime)
clusterkit_folder(host/ports IN host USES host/instance)

# HTTP without routes
clusterkit_folder(http/common USES base LINK $<BUILD_INTERFACE:Boost::headers> Poco::Foundation)
clusterkit_folder(http/client USES net tls http/common LINK Poco::Foundation)
clusterkit_folder(http/admission IN http_server)
clusterkit_folder(http/parser IN http_server USES tls http/common LINK Boost::headers)
clusterkit_folder(http/server USES net tls runtime http/common http/admission http/parser EXPOSES Poco::Net Poco::Foundation)

clusterkit_folder(services/spec PURE USES base net)
clusterkit_folder(services/checks USES tls runtime http/common services/spec)

# The replicated state. One library: the model declares functions that codec and apply define.
clusterkit_folder(cluster/fields PURE IN state USES placement)
clusterkit_folder(cluster/groups PURE IN state USES base net cluster/fields)
clusterkit_folder(cluster/consul PURE IN state USES base cluster/fields)
clusterkit_folder(cluster/values PURE IN state USES cluster/groups)
clusterkit_folder(cluster/swap PURE IN state USES cluster/fields)
clusterkit_folder(cluster/model PURE IN state USES services/spec cluster/values cluster/consul cluster/swap)
clusterkit_folder(cluster/quota PURE IN state USES cluster/model)
clusterkit_folder(cluster/codec PURE IN state USES cluster/quota)
clusterkit_folder(cluster/settings PURE IN state USES options cluster/codec)
clusterkit_folder(cluster/changes PURE IN state USES cluster/model)
clusterkit_folder(cluster/apply PURE IN state USES cluster/settings cluster/changes)
clusterkit_folder(cluster/apply/groups PURE IN state USES cluster/apply)
clusterkit_folder(cluster/apply/consul PURE IN state USES cluster/apply)
clusterkit_folder(cluster/apply/copy_hooks PURE IN state USES cluster/apply)
clusterkit_folder(cluster/apply/values PURE IN state USES cluster/apply)
clusterkit_folder(cluster/apply/tracking PURE IN state USES cluster/apply)
clusterkit_folder(cluster/apply/swap PURE IN state USES cluster/apply)
clusterkit_folder(cluster/serving PURE IN replication)
clusterkit_folder(cluster/replication IN replication USES host/ports cluster/apply cluster/serving)

# What is built on it
clusterkit_folder(groups PURE USES cluster/apply/groups)
clusterkit_folder(controller/liveness PURE USES cluster/model)
clusterkit_folder(controller/primaries PURE USES cluster/model)
clusterkit_folder(controller/leases USES cluster/replication)
clusterkit_folder(controller/planning USES runtime cluster/model)
clusterkit_folder(controller/probes USES cluster/replication)
clusterkit_folder(controller/members USES cluster/replication controller/liveness)
clusterkit_folder(controller USES controller/members controller/probes controller/leases controller/planning groups controller/liveness controller/primaries)
clusterkit_folder(swap USES controller)
clusterkit_folder(events/backlog IN events USES runtime cluster/codec)
clusterkit_folder(events/crashes IN events USES host/instance cluster/model)
clusterkit_folder(events/programs PURE IN events USES cluster/codec)
clusterkit_folder(events/filter PURE IN events USES cluster/model)
clusterkit_folder(events USES cluster/replication events/backlog events/crashes events/filter events/programs)
clusterkit_folder(application USES events)
clusterkit_folder(moves USES events)
clusterkit_folder(isolation USES host/loader events)
clusterkit_folder(isolation/program IN isolation USES isolation EXCEPT main.cpp portable_sha256.cpp)
clusterkit_folder(discovery PURE USES pattern cluster/model)
clusterkit_folder(dns USES runtime discovery cluster/codec)
clusterkit_folder(diagnosis USES http/client cluster/model cluster/serving LINK Poco::Foundation)

# Front ends
clusterkit_folder(facade USES controller)
clusterkit_folder(explain PURE USES facade cluster/apply/tracking)
clusterkit_folder(services/agent USES services/checks facade)
clusterkit_folder(join USES http/client http/server facade)
clusterkit_folder(api/access IN api USES http/server facade)
clusterkit_folder(api/common IN api USES api/access)
clusterkit_folder(api/groups IN api USES api/common)
clusterkit_folder(api/page IN api USES api/common)
clusterkit_folder(api/values IN api USES api/common)
clusterkit_folder(api/data IN api USES api/groups)
clusterkit_folder(api/admin IN api USES join api/groups LINK prometheus-cpp::core)
clusterkit_folder(api/explain IN api USES diagnosis explain join api/common)
clusterkit_folder(api USES api/page api/explain api/values api/data api/admin)
clusterkit_folder(consul/filter PURE USES pattern)
clusterkit_folder(consul/wire IN consul USES discovery api/common)
clusterkit_folder(consul USES consul/filter consul/wire)

# A node, and the daemon
clusterkit_folder(datadir USES host/loader host/ports)
clusterkit_folder(config/sections IN config USES tls http/common events)
clusterkit_folder(config/addresses IN config USES net options)
clusterkit_folder(config USES host/loader datadir config/addresses config/sections LINK Poco::XML Poco::Foundation)
clusterkit_folder(node/reload IN node USES facade config)
clusterkit_folder(node/frontends IN node USES dns api consul config)
clusterkit_folder(node/swap IN node USES swap isolation join config)
clusterkit_folder(node USES application moves isolation services/agent node/reload node/frontends node/swap)
clusterkit_folder(daemon USES node LINK Poco::Util EXCEPT main.cpp allocator.cpp plugin_ends.cpp)

# glibc has iconv, but the header of an installed GNU libiconv redirects the calls to that library.
find_library(ICONV_LIBRARY iconv)
if(ICONV_LIBRARY)
  target_link_libraries(clusterkit_base PRIVATE ${ICONV_LIBRARY})
endif()

# clusterkit_link_module(LIBRARY MODULE): links a library that has no CMake package. It is linked by name and not by path, because the
# targets are installed.
function(clusterkit_link_module library module)
  pkg_check_modules(CLUSTERKIT_${module} REQUIRED ${module})
  target_link_libraries(${library} PRIVATE ${CLUSTERKIT_${module}_LIBRARIES})
  target_include_directories(${library} SYSTEM PUBLIC "$<BUILD_INTERFACE:${CLUSTERKIT_${module}_INCLUDE_DIRS}>")
  target_link_directories(${library} INTERFACE "$<BUILD_INTERFACE:${CLUSTERKIT_${module}_LIBRARY_DIRS}>")
endfunction()
clusterkit_link_module(clusterkit_pattern re2)
clusterkit_link_module(clusterkit_dns ldns)
clusterkit_link_module(clusterkit_config libnl-route-3.0)
clusterkit_link_module(clusterkit_services_checks libnghttp2)

target_compile_definitions(clusterkit_base PUBLIC $<BUILD_INTERFACE:CLUSTERKIT_VERSION="${PROJECT_VERSION}">)
# An object file of its own: a plugin that links base and reads no JSON does not load Poco's JSON library.
set_source_files_properties(base/json_body.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
# The same for OpenSSL: clusterkit-sink and check-plugin replace this file.
set_source_files_properties(base/sha256.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

clusterkit_embed(clusterkit_api FUNCTION openApiFiles FOLDER ${PROJECT_SOURCE_DIR}/docs FILES openapi.yaml)
file(GLOB_RECURSE page_files CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/ui ../ui/*.html ../ui/*.css ../ui/*.svg ../ui/*.js)
clusterkit_embed(clusterkit_api FUNCTION pageFiles FOLDER ${PROJECT_SOURCE_DIR}/ui FILES ${page_files})

add_subdirectory(daemon)
add_subdirectory(isolation/program)
