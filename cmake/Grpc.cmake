# Defines the target Grpc::Grpc and sets CLUSTERKIT_GRPC_VERSION, if gRPC's C++ library is installed.
#
# One call of pkg-config takes over a second to walk Abseil's dependencies, and pkg_check_modules makes dozens of calls.
# So this module makes three, and caches the results.
find_package(PkgConfig)
if(PKG_CONFIG_FOUND AND NOT CLUSTERKIT_GRPC_VERSION)
  list(TRANSFORM CMAKE_PREFIX_PATH APPEND /lib/pkgconfig OUTPUT_VARIABLE grpc_search)
  string(JOIN : grpc_search $ENV{PKG_CONFIG_PATH} ${grpc_search})
  set(grpc_queries modversion cflags libs)
  set(grpc_results VERSION CFLAGS LIBS)
  foreach(query result IN ZIP_LISTS grpc_queries grpc_results)
    execute_process(COMMAND ${CMAKE_COMMAND} -E env PKG_CONFIG_PATH=${grpc_search} ${PKG_CONFIG_EXECUTABLE} --${query} grpc++
      OUTPUT_VARIABLE words ERROR_QUIET)
    separate_arguments(words UNIX_COMMAND "${words}")
    list(TRANSFORM words REPLACE "^-I" "-isystem")
    set(CLUSTERKIT_GRPC_${result} "${words}" CACHE INTERNAL "")
  endforeach()
endif()
if(CLUSTERKIT_GRPC_VERSION)
  add_library(Grpc::Grpc INTERFACE IMPORTED)
  # Debian 12's Abseil includes <ciso646>, which has a #warning.
  target_compile_options(Grpc::Grpc INTERFACE ${CLUSTERKIT_GRPC_CFLAGS} -Wno-cpp)
  target_link_libraries(Grpc::Grpc INTERFACE ${CLUSTERKIT_GRPC_LIBS})
endif()
