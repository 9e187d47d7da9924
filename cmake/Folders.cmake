# clusterkit_folder(FOLDER [PURE] [IN name] [USES folder...] [LINK target...] [EXPOSES target...] [EXCEPT file...])
#
# The sources of a folder as the static library clusterkit_FOLDER (slashes become underscores), or as a part of the library
# clusterkit_NAME. A folder is named as includes name it: from core if it lies there ("cluster/model/state.hpp"), and otherwise
# from the root of the repository ("cli/arguments/arguments.hpp").
#
#   USES     the folders that it may include, and with them all that these may include; each was declared before
#   PURE     it uses no clock, thread, file, socket or random source
#   LINK     libraries of others that its sources need; EXPOSES: that its headers need, too
#   EXCEPT   sources that are no part of the library
#
# tests/tidy holds the sources to USES and PURE. It reads them from the global property clusterkit_folders.
function(clusterkit_folder folder)
  cmake_parse_arguments(ARG "PURE" "IN" "USES;LINK;EXPOSES;EXCEPT" ${ARGN})
  if(NOT ARG_IN)
    string(REPLACE "/" "_" ARG_IN ${folder})
  endif()
  set(library clusterkit_${ARG_IN})
  if(NOT TARGET ${library})
    clusterkit_library(${library})
  endif()
  set_property(GLOBAL PROPERTY clusterkit_library_of_${folder} ${library})
  list(JOIN ARG_USES " " uses)
  set_property(GLOBAL APPEND PROPERTY clusterkit_folders "${folder} ${ARG_PURE} ${uses}")

  set(root ${PROJECT_SOURCE_DIR}/core)
  if(NOT CMAKE_CURRENT_SOURCE_DIR STREQUAL root)
    set(root ${PROJECT_SOURCE_DIR})
    target_include_directories(${library} PUBLIC $<BUILD_INTERFACE:${root}>)
  endif()

  file(GLOB sources CONFIGURE_DEPENDS ${root}/${folder}/*.cpp)
  foreach(file ${ARG_EXCEPT})
    list(REMOVE_ITEM sources ${root}/${folder}/${file})
  endforeach()
  clusterkit_sources(${library} ${sources})

  foreach(used ${ARG_USES})
    get_property(other GLOBAL PROPERTY clusterkit_library_of_${used})
    if(NOT other)
      message(FATAL_ERROR "clusterkit_folder(${folder}): USES '${used}'; allowed are the folders declared before it")
    elseif(NOT other STREQUAL library)
      target_link_libraries(${library} PUBLIC ${other})
    endif()
  endforeach()
  target_link_libraries(${library} PUBLIC ${ARG_EXPOSES} PRIVATE ${ARG_LINK})
endfunction()

function(clusterkit_library name)
  add_library(${name} STATIC)
  clusterkit_precompile(${name})
  target_include_directories(${name} PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/core>)
  target_link_libraries(${name} PUBLIC ClusterKit::headers PRIVATE $<BUILD_INTERFACE:clusterkit_warnings>)
  # Plugins link some of them, and two generations of one plugin must not share statics.
  target_compile_options(${name} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fno-gnu-unique>)
  if(NOT name MATCHES "^clusterkit_(daemon|cli_arguments|cli_parts|kit_parts)$")  # only our own programs link these
    install(TARGETS ${name} EXPORT ClusterKitTargets ARCHIVE DESTINATION lib/clusterkit COMPONENT development)
  endif()
endfunction()

# clusterkit_optimize_for_size(NAME...): for the libraries clusterkit_NAME of the CLI. Their code is then a third smaller, and takes a
# quarter less time to compile. A node must link no such library: the linker keeps one copy of each template, and may give their slow
# std::string to the whole process.
function(clusterkit_optimize_for_size)
  if(CMAKE_BUILD_TYPE STREQUAL "RelWithDebInfo")
    foreach(name ${ARGN})
      target_compile_options(clusterkit_${name} PRIVATE -Os)
    endforeach()
  endif()
endfunction()
