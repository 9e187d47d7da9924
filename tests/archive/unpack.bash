# Verifies the archive beside this file, unpacks it, and moves it to $prefix, a path with a space.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
sha256sum --check --quiet clusterkit-*.sha256
tar -xf clusterkit-*.tar.gz -C "$HOME"
cd "$HOME"
prefix="$HOME/my tools"
mv clusterkit-* "$prefix"
export PATH="$prefix/bin:$PATH"
trap '[ $? -eq 0 ] || tail -n 20 "$HOME"/*.log' EXIT

eventually() { # COMMAND...
  local deadline=$((SECONDS + 60))
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || { "$@"; return; }
    sleep 0.1
  done
}

start_nodes() { # CONFIGURATION
  NODE=1 clusterkitd --config "$1" --set node.id=node-1 --set http.listen=127.0.0.1:8081 --check-config
  for node in 1 2 3; do
    NODE=$node clusterkitd --config "$1" --set node.id=node-$node --set http.listen=127.0.0.1:808$node \
      --set cluster.seeds=127.0.0.1:8081,127.0.0.1:8082,127.0.0.1:8083 2>node-$node.log &
    pids[node]=$!
  done
}
