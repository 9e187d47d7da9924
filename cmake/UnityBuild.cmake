# The files of a folder are compiled as one: what their headers bring is read and compiled once for all of them. A cold build
# takes a third of the time, and what comes out is as fast. So a name in an unnamed namespace is taken for the whole folder. The
# preset `separate` does without; scripts/check builds it and finds a file that forgets to include what it uses.
if(NOT DEFINED CMAKE_UNITY_BUILD)
  set(CMAKE_UNITY_BUILD ON)
endif()
set(CMAKE_UNITY_BUILD_BATCH_SIZE 20)
if(CMAKE_UNITY_BUILD)
  # A class of one of these files, with members of its unnamed namespace, seems to be a header's.
  add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,GNU>:-Wno-subobject-linkage>)
endif()

# clusterkit_sources(TARGET file...): for a target of several folders, which are compiled apart from each other.
function(clusterkit_sources target)
  target_sources(${target} PRIVATE ${ARGN})
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  foreach(file ${ARGN})
    cmake_path(ABSOLUTE_PATH file)
    cmake_path(GET file PARENT_PATH folder)
    cmake_path(GET folder FILENAME group)
    set_source_files_properties(${file} TARGET_DIRECTORY ${target} PROPERTIES UNITY_GROUP ${group})
  endforeach()
endfunction()
