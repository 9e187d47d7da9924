# Lets demos and examples use the build that scripts/run has made. Source it in the repository's root.
# It sets `preset` to dev or release, whichever has the newer daemon, and to dev if nothing is built.
preset=dev
[ ! build/release/bin/clusterkitd -nt build/dev/bin/clusterkitd ] || preset=release

# Brings the programs and the default plugins up to date, and any further targets. After scripts/run, they already are.
update_build() { # [TARGET...]
  scripts/build $preset clusterkitd clusterkit_cli consensus-raft transport-zmq store-sqlite "$@"
}

# Builds the CMake project examples/NAME, and puts its programs into build/$preset/examples.
build_example() { # NAME
  local build=$PWD/build/$preset type=
  [ $preset = dev ] || type=Release
  update_build clusterkit_embedded
  cmake -G Ninja -S "examples/$1" -B "$build/example-$1" -DCMAKE_BUILD_TYPE=$type -DCMAKE_PREFIX_PATH="$build" \
    -DCMAKE_RUNTIME_OUTPUT_DIRECTORY="$build/examples"
  cmake --build "$build/example-$1"
}
