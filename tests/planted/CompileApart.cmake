# scripts/planted includes this file in its build. A source that a defect patches is compiled apart from the rest of its directory,
# so that planting the defect recompiles one file instead of a whole unity file.
function(clusterkit_compile_apart directory)
  set_source_files_properties(${ARGN} DIRECTORY ${directory} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  get_property(children DIRECTORY ${directory} PROPERTY SUBDIRECTORIES)
  foreach(child ${children})
    clusterkit_compile_apart(${child} ${ARGN})
  endforeach()
endfunction()

function(clusterkit_compile_patched_sources_apart)
  file(GLOB patches ${PROJECT_SOURCE_DIR}/tests/planted/*/*.patch)
  set(sources "")
  foreach(patch ${patches})
    file(STRINGS ${patch} headers REGEX "^\\+\\+\\+ b/")
    list(TRANSFORM headers REPLACE "^\\+\\+\\+ b/([^\t]*).*" "${PROJECT_SOURCE_DIR}/\\1")
    list(APPEND sources ${headers})
  endforeach()
  clusterkit_compile_apart(${PROJECT_SOURCE_DIR} ${sources})
endfunction()

cmake_language(DEFER CALL clusterkit_compile_patched_sources_apart)
