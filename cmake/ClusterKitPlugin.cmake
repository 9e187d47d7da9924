# clusterkit_add_plugin(NAME KIND kind SOURCES file... [LIBRARIES lib...] [DESTINATION dir] [NO_INSTALL]
#                       [CHECK [argument...] | NO_CHECK])
#
# Builds NAME.so the way the host wants it: one exported symbol, hidden visibility, no GNU-unique symbols (two
# generations of one plugin must not share statics), all symbols resolved at link time, never unloaded.
# Serves this tree and, through find_package(ClusterKit) or FetchContent, other projects.
#
# In other projects it adds the test check-plugin-NAME, which is `clusterkit check-plugin` with the arguments behind CHECK.
# NO_CHECK adds no test, and CLUSTERKIT_CHECK_PLUGINS=OFF none for any plugin.
function(clusterkit_add_plugin name)
  set(symbols ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/plugin.map)
  cmake_parse_arguments(ARG "NO_INSTALL;NO_CHECK" "KIND;DESTINATION" "SOURCES;LIBRARIES;CHECK" ${ARGN})
  if(NOT ARG_SOURCES)
    message(FATAL_ERROR "clusterkit_add_plugin(${name}): SOURCES is missing")
  endif()
  if(NOT ARG_KIND MATCHES "^(store|transport|consensus|sink)$")
    message(FATAL_ERROR "clusterkit_add_plugin(${name}): KIND '${ARG_KIND}', allowed are store, transport, consensus, sink")
  endif()
  add_library(${name} MODULE ${ARG_SOURCES})
  target_link_libraries(${name} PRIVATE ClusterKit::headers ${ARG_LIBRARIES})
  set_target_properties(${name} PROPERTIES
    PREFIX "" POSITION_INDEPENDENT_CODE ON
    C_VISIBILITY_PRESET hidden CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON CXX_EXTENSIONS OFF)
  target_compile_features(${name} PRIVATE cxx_std_20)
  if(CLUSTERKIT_PLUGIN_DIR)
    set_target_properties(${name} PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CLUSTERKIT_PLUGIN_DIR})
  elseif(TARGET clusterkitd)
    # A project with ClusterKit in it: tests of its plugin start the daemon.
    set_target_properties(clusterkitd clusterkit_plugins PROPERTIES EXCLUDE_FROM_ALL OFF)
  endif()
  target_compile_options(${name} PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-gnu-unique>)
  target_link_options(${name} PRIVATE
    -Wl,--version-script=${symbols} -Wl,-z,now -Wl,-z,nodelete -Wl,--exclude-libs,ALL)
  set_target_properties(${name} PROPERTIES LINK_DEPENDS ${symbols})
  if(NOT CLUSTERKIT_SANITIZE)
    # A sanitizer's run-time comes from the host executable, so -z defs would refuse it.
    target_link_options(${name} PRIVATE -Wl,-z,defs)
  endif()
  if(NOT ARG_DESTINATION)
    set(ARG_DESTINATION lib/clusterkit/plugins)
  endif()
  if(NOT ARG_NO_INSTALL)
    install(TARGETS ${name} LIBRARY DESTINATION ${ARG_DESTINATION})
  endif()
  if(DEFINED ARG_CHECK OR "CHECK" IN_LIST ARG_KEYWORDS_MISSING_VALUES)
    if(ARG_NO_CHECK)
      message(FATAL_ERROR "clusterkit_add_plugin(${name}): CHECK and NO_CHECK are both there; allowed is one of them")
    endif()
    _clusterkit_add_check(${name} WARNING ${ARG_CHECK})
  elseif(NOT ARG_NO_CHECK AND NOT PROJECT_NAME STREQUAL "ClusterKit" AND NOT CMAKE_PROJECT_NAME STREQUAL "ClusterKit")
    _clusterkit_add_check(${name} STATUS)
  endif()
endfunction()

# `level` is that of the message for an installation without the kit.
function(_clusterkit_add_check name level)
  if(CMAKE_CROSSCOMPILING OR (DEFINED CLUSTERKIT_CHECK_PLUGINS AND NOT CLUSTERKIT_CHECK_PLUGINS))
    return()
  endif()
  if(NOT TARGET ClusterKit::check_plugin)
    message(${level} "${name} gets no test check-plugin-${name}: this ClusterKit is installed without lib/clusterkit/check-plugin")
    return()
  endif()
  if(TARGET clusterkit_kit)
    set_target_properties(clusterkit_kit PROPERTIES EXCLUDE_FROM_ALL OFF)
  endif()
  add_test(NAME check-plugin-${name} COMMAND $<TARGET_FILE:ClusterKit::check_plugin> $<TARGET_FILE:${name}> ${ARGN})
endfunction()
