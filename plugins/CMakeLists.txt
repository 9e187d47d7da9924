# The plugins of this tree have its version.
add_compile_definitions(CLUSTERKIT_VERSION="${PROJECT_VERSION}")

file(GLOB lists CONFIGURE_DEPENDS */CMakeLists.txt)
foreach(list ${lists})
  cmake_path(GET list PARENT_PATH folder)
  add_subdirectory(${folder})
endforeach()

# One name for all of them, for scripts that need plugins but no tests.
get_property(plugin_folders DIRECTORY PROPERTY SUBDIRECTORIES)
add_custom_target(clusterkit_plugins)
foreach(folder ${plugin_folders})
  get_property(targets DIRECTORY ${folder} PROPERTY BUILDSYSTEM_TARGETS)
  if(targets)
    add_dependencies(clusterkit_plugins ${targets})
  endif()
endforeach()
if(PROJECT_IS_TOP_LEVEL)  # another project may have a target of this name
  add_custom_target(plugins)
  add_dependencies(plugins clusterkit_plugins)
endif()
