# Lets a benchmark find Consul. Source it in the repository's root.

# Exports CONSUL_PROGRAM: as it is, else an installed one, else conda-forge's if there is micromamba, else empty.
provide_consul() {
  [ -z "${CONSUL_PROGRAM:-}" ] || return 0
  find_consul() { PATH=$PATH:$PWD/build/conda-forge/consul/bin command -v consul; }
  if ! find_consul >/dev/null && command -v micromamba >/dev/null; then
    micromamba create --yes --quiet --prefix "$PWD/build/conda-forge/consul" --override-channels --channel conda-forge consul=1.7.3 >&2 ||
      echo "$0: micromamba could not install Consul" >&2
  fi
  CONSUL_PROGRAM=$(find_consul || true)
  export CONSUL_PROGRAM
}
