#!/usr/bin/env bash
# Servers keep keys under steady load while nodes join, die, restart and leave. Ends with a table of what the clients saw.
#   run.sh [server|sync|async] [nodes=10] [keys=1000] [build-folder]    without a build folder, builds what it needs
# KV_COPY_MS=200: the copy of each partition takes 0.2 s. KV_GRACE=5s and KV_HEALTH=500ms are settings of the nodes.
# Exits with 1 when something that was acknowledged is lost or stale. `async` promises less, and says what.
set -euo pipefail
cd "$(dirname "$0")/../.."
mode=${1:-server} count=${2:-10} keys=${3:-1000}
refuse() { echo "run.sh: $*" >&2; exit 2; }
[[ $mode =~ ^(server|sync|async)$ ]] || refuse "'$mode': expected server, sync or async"
[[ $count =~ ^[1-9][0-9]?$ && $count -ge 3 && $count -le 20 ]] || refuse "nodes '$count': expected 3 to 20"
[[ $keys =~ ^[1-9][0-9]{1,4}$ ]] || refuse "keys '$keys': expected 10 to 99999"
if [ $# -lt 4 ]; then
  source scripts/existing_build.bash
  build_example kv
fi
build=$(realpath "${4:-build/$preset}")
for program in examples/kv examples/kv-load bin/clusterkitd; do
  [ -x "$build/$program" ] || refuse "there is no $build/$program: build the target ${program#*/} first"
done
source scripts/nodes.bash  # a folder for this run, ports, waiting; ends what was started here
export KV_GRACE=${KV_GRACE:-5s}
last=$((count + 1))
asked=2  # the node that is asked how the cluster is; another one while it is down itself

start() { # NODE
  local beside=()
  [ -z "${pids[daemon]:-}" ] || [ "$1" -ne $last ] || beside=("beside=$(address $last)")
  (cd "$folder" && exec "$build/examples/kv" "node-$1" "$mode" $((base + 1)) "${beside[@]}") >>"$folder/node-$1.log" 2>&1 3>&- &
  pids[$1]=$!
}
# The node that joins is a clusterkitd, with its server beside it. With async it is like the others.
start_last_node() {
  [ "$mode" != async ] || return 0
  printf '%s\n' '[node]' "id = node-$last" "data_dir = $folder/data/node-$last" '[http]' "listen = $(address $last)" \
    '[transport]' "listen = 127.0.0.1:$((base + 2000 + last))" '[cluster]' "seeds = $(address 1)" \
    '[service.kv]' "address = 127.0.0.1:$((base + 1000 + last))" '[log]' 'level = warn' >"$folder/daemon.ini"
  "$build/bin/clusterkitd" --config "$folder/daemon.ini" >>"$folder/daemon.log" 2>&1 3>&- &
  pids[daemon]=$!
  until_true 60 "node-$last is part of the cluster" node_is $asked "node-$last" active
}
stop() { # NODE [signal]: the shell need not report it
  { kill "-${2:-TERM}" "${pids[$1]}" && wait "${pids[$1]}"; } 2>/dev/null || [ "${2:-TERM}" = KILL ] || fail "node-$1 stops cleanly"
  unset "pids[$1]"
}
serves() { curl -sf --max-time 2 -o /dev/null "http://127.0.0.1:$((base + 1000 + $1))/kv/stats" || { sleep 0.05; return 1; }; }
# Nothing moves, and every partition has three owners with all its data.
is_settled() {
  get $asked /v1/rebalance | jq -e '.state == "idle"' >/dev/null && get $asked /partitions | jq -e --arg mode "$mode" 'all(.partitions[];
    (if $mode == "async" then [.primary_node] + .replica_nodes else .whole end | length) == 3 and (.filling // []) == [])' >/dev/null &&
    { [ "$mode" != async ] || has_copied; } || { sleep 0.1; return 1; }
}
# With async a node copies while it is told of an event.
has_copied() {
  local node
  for node in "${!pids[@]}"; do
    [ "$node" = load ] || get "$node" /v1/sinks | jq -e 'all(.sinks[]; .lag == 0)' >/dev/null || return
  done
}
settle() { until_true 120 "every partition has all its copies again" is_settled; }
started() { # NODE
  start "$1"
  until_true 60 "node-$1 serves" serves "$1"
  settle
}

number=0
step() { # WHAT: a line here, and a row of the table
  number=$((number + 1))
  echo "$number. $1"
  begin=$(now)
  echo "$1" >&3
}
done_after() { echo "   ${1:-all copies are there again} after $(($(now) - begin)) ms"; }

start_load() {
  mkfifo "$folder/steps"
  "$build/examples/kv-load" "$mode" $((base + 1)) "$count" "$keys" <"$folder/steps" >"$folder/table" 2>"$folder/load.log" &
  pids[load]=$!
  exec 3>"$folder/steps"
  until_true 60 "$keys keys are written" grep -q 'all keys are written' "$folder/table"
  echo "$keys keys are written; 4 clients go on to write them, 8 read"
}
end_load() { # sets `verdict`
  exec 3>&-
  verdict=0
  wait "${pids[load]}" || verdict=$?
  unset 'pids[load]'
  sed 1d "$folder/table"
  grep -v ' failed: ' "$folder/load.log" || true
  rm "$folder/steps"
}

restart_all() {
  local node
  step "all restart, one after the other"
  for node in "${!pids[@]}"; do
    [[ $node =~ ^[0-9]+$ ]] || continue
    asked=$((node % 2 + 1))
    stop "$node"
    started "$node"
  done
  asked=2
  done_after "all have restarted, and have their copies,"
}

echo "$count nodes start"
begin=$(now)
for ((node = 1; node <= count; ++node)); do start $node; done
for ((node = 1; node <= count; ++node)); do until_true 60 "node-$node serves" serves $node; done
until_true 60 "$count active nodes" has_active $asked "$count"
settle
done_after "they share 64 partitions"

start_load
if [ "$mode" = async ]; then
  restart_all
  end_load
  [ $verdict -eq 0 ] || fail "a rolling restart alone keeps the data with async, too"
  echo "From here on async may lose what the primary had not sent on when it died, and reads may be older than the last write."
  start_load
fi

step "node-$last joins"
start_last_node
started $last
done_after

step "kill -9 of node-3, back after the grace"
stop 3 KILL
sleep 0.5  # the cluster has not noticed yet
is_without_3() { ! has_copies $asked node-3 || { sleep 0.1; return 1; }; }
until_true 60 "others have the copies of node-3" is_without_3
settle
done_after "others have its copies"
started 3
done_after

step "kill -9 of node-1, back at once"
stop 1 KILL
started 1
done_after

restart_all

if [ "$mode" != async ]; then
  step "kill -9 of the server beside node-$last"
  stop $last KILL
  started $last
  done_after
fi

step "node-$count is drained"
curl -sSf --max-time 5 -o /dev/null -d '' "http://$(address $asked)/v1/nodes/node-$count/drain"
until_true 120 "node-$count has left" node_is $asked "node-$count" left
settle
stop "$count"
done_after "it has left"

end_load
for node in "${!pids[@]}"; do kill "${pids[$node]}"; done
for node in "${!pids[@]}"; do wait "${pids[$node]}" || fail "node-$node stops cleanly"; done
pids=()
[ $verdict -eq 0 ] || [ "$mode" = async ] || fail "nothing that was acknowledged is lost or stale"
