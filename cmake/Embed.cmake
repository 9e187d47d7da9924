# clusterkit_embed(TARGET FUNCTION name FOLDER folder FILES file...)
#
# Gives TARGET the function `std::span<const EmbeddedFile> clusterkit::name()` (base/embedded_file.hpp), which the caller declares. It returns
# the files, whose paths are relative to FOLDER, in the order given. A change of a file compiles only the object that holds them.
# Call it in the directory that has made TARGET.
if(CMAKE_SCRIPT_MODE_FILE)
  string(REPLACE "|" ";" files "${FILES}")
  string(REPEAT "." 64 line)
  set(rows "")
  foreach(file IN LISTS files)
    file(READ "${FOLDER}/${file}" bytes HEX)
    string(LENGTH "${bytes}" digits)
    math(EXPR size "${digits} / 2")
    string(REGEX REPLACE "${line}" "\\0\"\n\"" bytes "${bytes}")
    string(REGEX REPLACE "[0-9a-f][0-9a-f]" "\\\\x\\0" bytes "${bytes}")
    file(SHA256 "${FOLDER}/${file}" hash)
    string(SUBSTRING ${hash} 0 16 hash)
    string(APPEND rows "{\"${file}\", {\n\"${bytes}\", ${size}}, \"\\\"${hash}\\\"\"},\n")
  endforeach()
  file(WRITE "${OUTPUT}" "// Made by cmake/Embed.cmake.
#include \"base/embedded_file.hpp\"
#pragma GCC diagnostic ignored \"-Woverlength-strings\"
namespace clusterkit {
std::span<const EmbeddedFile> ${FUNCTION}() {
static constexpr EmbeddedFile files[] = {\n${rows}};
return files;
}
}
")
  return()
endif()

function(clusterkit_embed target)
  cmake_parse_arguments(ARG "" "FUNCTION;FOLDER" "FILES" ${ARGN})
  set(source ${CMAKE_CURRENT_BINARY_DIR}/embedded/${ARG_FUNCTION}.cpp)
  list(JOIN ARG_FILES "|" names)
  list(TRANSFORM ARG_FILES PREPEND ${ARG_FOLDER}/)
  add_custom_command(OUTPUT ${source} DEPENDS ${ARG_FILES} ${CMAKE_CURRENT_FUNCTION_LIST_FILE} VERBATIM
    COMMAND ${CMAKE_COMMAND} -DFUNCTION=${ARG_FUNCTION} -DFOLDER=${ARG_FOLDER} -DFILES=${names} -DOUTPUT=${source}
      -P ${CMAKE_CURRENT_FUNCTION_LIST_FILE})
  target_sources(${target} PRIVATE ${source})
  set_source_files_properties(${source} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()
