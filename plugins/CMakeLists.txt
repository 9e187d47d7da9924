# The plugins of this tree have its version.
add_compile_definitions(CLUSTERKIT_VERSION="${PROJECT_VERSION}")

# clusterkit_optional_plugin(NAME DESCRIPTION): for a plugin with a large library, after clusterkit_add_plugin(NAME ... NO_INSTALL). Its
# folder returns early when the library is not there. The target `optional_plugins` builds it, and `plugins` does not. It is the
# component NAME of an installation, and the Debian package clusterkit-NAME; the first line of DESCRIPTION is the package's summary.
function(clusterkit_optional_plugin name description)
  install(TARGETS ${name} LIBRARY DESTINATION lib/clusterkit/plugins COMPONENT ${name} OPTIONAL)
  set_target_properties(${name} PROPERTIES CLUSTERKIT_DESCRIPTION "${description}")
  set_property(GLOBAL APPEND PROPERTY clusterkit_optional_plugins ${name})
  set_property(DIRECTORY PROPERTY CLUSTERKIT_OPTIONAL ON)
endfunction()

file(GLOB lists CONFIGURE_DEPENDS */CMakeLists.txt)
foreach(list ${lists})
  cmake_path(GET list PARENT_PATH folder)
  add_subdirectory(${folder})
endforeach()

# One name for all default ones and one for the others, for scripts that need plugins but no tests.
get_property(plugin_folders DIRECTORY PROPERTY SUBDIRECTORIES)
add_custom_target(clusterkit_plugins)
add_custom_target(clusterkit_optional_plugins)
foreach(folder ${plugin_folders})
  get_property(targets DIRECTORY ${folder} PROPERTY BUILDSYSTEM_TARGETS)
  get_property(optional DIRECTORY ${folder} PROPERTY CLUSTERKIT_OPTIONAL)
  if(optional)
    add_dependencies(clusterkit_optional_plugins ${targets})
  elseif(targets)
    clusterkit_precompile(${targets})
    add_dependencies(clusterkit_plugins ${targets})
  endif()
endforeach()
if(PROJECT_IS_TOP_LEVEL)  # another project may have targets of these names
  foreach(name plugins optional_plugins)
    add_custom_target(${name})
    add_dependencies(${name} clusterkit_${name})
  endforeach()
endif()
