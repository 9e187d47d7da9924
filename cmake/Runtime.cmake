# The compiler's C++ runtime is newer than that of many systems, so the programs get a private copy in lib/clusterkit/bundled.
# Plugins use the copy that their program has loaded. They must have no search path of their own, because a node loads them from elsewhere.
block()
  set(directory ${PROJECT_BINARY_DIR}/lib/clusterkit/bundled)
  separate_arguments(options UNIX_COMMAND "${CMAKE_CXX_COMPILER_ARG1} ${CMAKE_CXX_FLAGS}")
  foreach(library libstdc++.so.6 libgcc_s.so.1)
    execute_process(COMMAND ${CMAKE_CXX_COMPILER} ${options} -print-file-name=${library}
      OUTPUT_VARIABLE original OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
    add_custom_command(OUTPUT ${directory}/${library} DEPENDS ${original} VERBATIM
      COMMAND ${CMAKE_COMMAND} -E make_directory ${directory}
      COMMAND ${CMAKE_STRIP} --strip-unneeded -o ${directory}/${library} ${original})
    list(APPEND copies ${directory}/${library})
  endforeach()
  add_custom_target(clusterkit_bundled_runtime DEPENDS ${copies})
  install(FILES ${copies} DESTINATION lib/clusterkit/bundled)
endblock()

# clusterkit_install_program(TARGET DIRECTORY [install option...]): installs a program, which finds the runtime relative to itself.
function(clusterkit_install_program target directory)
  set(bundled lib/clusterkit/bundled)
  cmake_path(RELATIVE_PATH bundled BASE_DIRECTORY ${directory})
  # With a separate path for the build tree, CMake would append an empty entry, which means the working directory.
  set_target_properties(${target} PROPERTIES INSTALL_RPATH $ORIGIN/${bundled} INSTALL_RPATH_USE_LINK_PATH ON BUILD_WITH_INSTALL_RPATH ON)
  add_dependencies(${target} clusterkit_bundled_runtime)
  install(TARGETS ${target} ${ARGN} DESTINATION ${directory})
endfunction()
