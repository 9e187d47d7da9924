# What the build can do without. CMake prints each part that it leaves out, and lists them in left-out.txt in the build directory.
file(WRITE ${PROJECT_BINARY_DIR}/left-out.txt "")

# clusterkit_leave_out(PART REQUIREMENT)
function(clusterkit_leave_out part requirement)
  message(STATUS "Left out: ${part} (needs ${requirement})")
  file(APPEND ${PROJECT_BINARY_DIR}/left-out.txt "${part} (needs ${requirement})\n")
endfunction()

# Defines PkgConfig::JEMALLOC if the library is installed. A sanitizer brings its own allocator.
if(NOT CLUSTERKIT_SANITIZE)
  find_package(PkgConfig REQUIRED)
  pkg_check_modules(JEMALLOC QUIET IMPORTED_TARGET jemalloc)
  if(NOT JEMALLOC_FOUND)
    clusterkit_leave_out("the daemon's faster allocator" jemalloc)
  endif()
endif()

# Unoptimized objects have many symbols, which lld links several times as fast as GNU ld.
if(CLUSTERKIT_PREFER_LLD)
  include(CheckLinkerFlag)
  check_linker_flag(CXX -fuse-ld=lld CLUSTERKIT_HAS_LLD)
  if(CLUSTERKIT_HAS_LLD)
    add_link_options(-fuse-ld=lld -Wl,--undefined-version)
  endif()
endif()
