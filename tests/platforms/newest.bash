# The tools of scripts/test --newest, which sources this file in the root of the repository. They are installed below build/conda-forge.

newest_prefix=$PWD/build/conda-forge/newest
newest_tools=(gxx binutils lld cmake ninja pkg-config python)
newest_libraries=(poco libboost-devel openssl libsqlite zeromq cppzmq prometheus-cpp re2 lua liblzma-devel libnghttp2 libnl zlib jemalloc
  rocksdb libgrpc gtest gmock)

installed_versions() { # PREFIX; prints NAME VERSION BUILD
  jq -r '"\(.name) \(.version) \(.build)"' "$1"/conda-meta/*.json | sort
}

# Gives PREFIX the newest versions that fit together. An environment that already has them is kept, and so is the build.
update_environment() { # PREFIX PACKAGE...
  local create=(micromamba create --quiet --yes --override-channels --channel conda-forge "${@:2}") offered
  offered=$("${create[@]}" --prefix "$1-planned" --dry-run --json | jq -r '.actions.LINK[] | "\(.name) \(.version) \(.build)"' | sort)
  if [ -d "$1/conda-meta" ] && [ "$(installed_versions "$1")" = "$offered" ]; then return; fi
  rm -rf "$1" build/newest  # An installed file has the age of its package, so Ninja would not notice a new version.
  "${create[@]}" --prefix "$1"
}

# conda-forge has no ldns. The environment gets the one of the system, without the system's other headers and libraries.
add_system_ldns() {
  ln -sf "$(pkg-config --variable=includedir ldns)/ldns" "$newest_prefix/include"
  ln -sf "$(pkg-config --variable=libdir ldns)"/libldns.so* "$newest_prefix/lib"
  printf '%s\n' "Name: ldns" "Description: ldns" "Version: $(pkg-config --modversion ldns)" \
    "Libs: -L$newest_prefix/lib -lldns" "Cflags: -I$newest_prefix/include" >"$newest_prefix/lib/pkgconfig/ldns.pc"
}

# Installs the tools and libraries, and makes the rest of the calling script use them.
use_newest() {
  update_environment "$newest_prefix" "${newest_tools[@]}" "${newest_libraries[@]}"
  update_environment "$newest_prefix-openssl" openssl
  add_system_ldns
  export PATH=$newest_prefix/bin:$PATH CC=gcc CXX=g++ CMAKE_PREFIX_PATH=$newest_prefix
  unset CFLAGS CXXFLAGS LDFLAGS PKG_CONFIG_PATH
}

print_versions() {
  local package
  for package in "${newest_tools[@]}" "${newest_libraries[@]}"; do
    installed_versions "$newest_prefix" | awk -v name="$package" '$1 == name { printf "%-16s%s\n", $1, $2 }'
  done
  printf '%-16s%s, from the system\n' ldns "$(pkg-config --modversion ldns)"
  installed_versions "$newest_prefix-openssl" | awk '$1 == "openssl" { printf "%-16s%s, only compiled against\n", $1, $2 }'
}

# Fails on a warning of CMake, and if a part of the product is left out.
configure_newest() {
  mkdir -p build/newest
  cmake --preset dev -B build/newest -D CLUSTERKIT_WERROR=ON --log-level=WARNING 2>&1 | tee build/newest/configure.log
  if grep -E '^CMake .*Warning' build/newest/configure.log || grep -v '^the tests' build/newest/left-out.txt; then
    echo "scripts/test: with the newest versions, CMake must build the whole product without a warning" >&2
    return 1
  fi
}

# Poco's package determines the OpenSSL of the build, and may lag a major version behind. So each object that includes a header of
# OpenSSL is compiled once more, with the newest headers.
compile_with_newest_openssl() {
  local objects
  mapfile -t objects < <(ninja -C build/newest -t deps | awk -F: '/^[^ ]/ { object = $1 } /\/openssl\/opensslv\.h$/ { print object }')
  echo "Compiling ${#objects[@]} objects with the headers of the newest OpenSSL."
  [ ${#objects[@]} -gt 0 ] || return 1
  ninja -C build/newest -t commands -s "${objects[@]}" | (cd build/newest &&
    CPATH=$newest_prefix-openssl/include xargs -d '\n' -P "$(nproc)" -I {} sh -c '{} -fsyntax-only')
}
