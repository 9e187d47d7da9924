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
# When it optimizes, GCC takes the members of a moved std::variant or std::optional for uninitialized (GCC bug 105593 and related ones).
target_compile_options(clusterkit_warnings INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
# As with GCC, -Wconversion leaves changes of the sign out.
target_compile_options(clusterkit_warnings INTERFACE $<$<COMPILE_LANG_AND_ID:CXX,Clang>:-Wno-sign-conversion>)
