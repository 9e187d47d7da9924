# The warnings of every target of ours; link `clusterkit_warnings` privately. They are errors in the presets for developers only: whoever builds
# a package may have a compiler that we do not know. In another project, with its flags, there are none.
add_library(clusterkit_warnings INTERFACE)
if(NOT PROJECT_IS_TOP_LEVEL)
  target_compile_options(clusterkit_warnings INTERFACE -w)
  return()
endif()
option(CLUSTERKIT_WERROR "Warnings are errors" OFF)
target_compile_options(clusterkit_warnings INTERFACE
  -Wall -Wextra -Wpedantic -Wconversion -Wshadow $<$<COMPILE_LANGUAGE:CXX>:-Wnon-virtual-dtor> $<$<BOOL:${CLUSTERKIT_WERROR}>:-Werror>)
# GCC 12 takes the members of a moved std::variant for uninitialized once it optimizes (GCC bug 105593 and its kin); the
# sanitizers and valgrind do not agree with it. Where it inlines most it sees std::string's parts overlap (GCC bug 105651).
target_compile_options(clusterkit_warnings INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>
  $<$<AND:$<CXX_COMPILER_ID:GNU>,$<NOT:$<CONFIG:Debug>>>:-Wno-restrict>)
# As for GCC, -Wconversion leaves changes of the sign out. Clang reports what libstdc++ 12 itself uses in std::stable_sort as deprecated.
target_compile_options(clusterkit_warnings INTERFACE
  $<$<COMPILE_LANG_AND_ID:CXX,Clang>:-Wno-sign-conversion -Wno-deprecated-declarations>)
