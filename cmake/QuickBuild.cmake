# Chooses the tools of the presets `dev`, `asan` and `tsan`. CMake includes this file before it looks for a compiler.
#
# Without optimization, Clang compiles this tree in half the time that GCC needs. So the newest Clang that works is used, unless CXX or
# CMAKE_CXX_COMPILER names a compiler. Without a suitable Clang, CMake takes the system's compiler.
if(DEFINED CMAKE_CXX_COMPILER OR DEFINED ENV{CXX})
  return()
endif()

# Clang uses the system's standard library, which may be too new or too old for it.
set(clusterkit_probe ${CMAKE_BINARY_DIR}/CMakeFiles/clang_probe)
file(WRITE ${clusterkit_probe}.cpp [[
#include <chrono>
#include <print>
static_assert(__clang_major__ >= 22 && _GLIBCXX_RELEASE >= 16);
int main() { std::println("{}", std::chrono::seconds(1)); }
]])
function(clusterkit_check_clang result compiler)
  if(CLUSTERKIT_SANITIZE)  # Its run-time library is a separate package.
    set(sanitize -fsanitize=${CLUSTERKIT_SANITIZE})
  endif()
  execute_process(COMMAND ${compiler} -std=c++23 ${sanitize} ${clusterkit_probe}.cpp -o ${clusterkit_probe}
    RESULT_VARIABLE status OUTPUT_QUIET ERROR_QUIET)
  if(NOT status EQUAL 0)
    set(${result} FALSE PARENT_SCOPE)
  endif()
endfunction()

block()
  set(names clang++)
  foreach(version RANGE 22 30)
    list(PREPEND names clang++-${version})
  endforeach()
  find_program(clang NAMES ${names} VALIDATOR clusterkit_check_clang NO_CACHE)
  if(clang)
    string(REGEX REPLACE "\\+\\+([^/]*)$" "\\1" c_compiler ${clang})
    set(CMAKE_CXX_COMPILER ${clang} CACHE FILEPATH "The C++ compiler")
    set(CMAKE_C_COMPILER ${c_compiler} CACHE FILEPATH "The C compiler")
    # Warnings are errors only with the compiler of CI. Another one may warn about code that is correct.
    if(clang MATCHES "-22$")
      set(CLUSTERKIT_WERROR ON CACHE BOOL "Warnings are errors")
    endif()
  endif()
endblock()
