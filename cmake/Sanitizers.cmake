# CLUSTERKIT_SANITIZE is "", "address" (with UB), "thread", or "fuzzer" (address, and clang's counters of what a fuzzer
# has reached); it applies to everything, plugins included, because host and plugin must agree on the run-time library.
set(CLUSTERKIT_SANITIZE "" CACHE STRING "address, thread, fuzzer or empty")
if(CLUSTERKIT_SANITIZE STREQUAL "address")
  add_compile_options(-fsanitize=address,undefined -fno-sanitize-recover=undefined -fno-omit-frame-pointer)
  # Clang takes a function of the plugin ABI for another type in C than in C++, where it is noexcept.
  add_compile_options($<$<COMPILE_LANG_AND_ID:C,Clang>:-fno-sanitize=function>)
  add_link_options(-fsanitize=address,undefined)
elseif(CLUSTERKIT_SANITIZE STREQUAL "thread")
  add_compile_options(-fsanitize=thread -fno-omit-frame-pointer)
  add_link_options(-fsanitize=thread)
elseif(CLUSTERKIT_SANITIZE STREQUAL "fuzzer")
  if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    message(FATAL_ERROR "CLUSTERKIT_SANITIZE=fuzzer: needs clang, this is ${CMAKE_CXX_COMPILER_ID}; see scripts/fuzz")
  endif()
  add_compile_options(-fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=undefined -fno-omit-frame-pointer)
  add_link_options(-fsanitize=address,undefined)
elseif(NOT CLUSTERKIT_SANITIZE STREQUAL "")
  message(FATAL_ERROR "CLUSTERKIT_SANITIZE=${CLUSTERKIT_SANITIZE}: allowed are address, thread, fuzzer or empty")
endif()

# Tests recognize a sanitizer by GCC's macros, which Clang 19 does not define.
if(CLUSTERKIT_SANITIZE MATCHES "^(address|thread)$" AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  string(TOUPPER ${CLUSTERKIT_SANITIZE} clusterkit_sanitizer)
  add_compile_definitions(__SANITIZE_${clusterkit_sanitizer}__)
endif()
