#!/usr/bin/env bash
# Three nodes share flags, configuration and a counter; one of them is killed and comes back. Exits with 1 when anything is lost.
#   run.sh [count=200] [build-folder]    each of three clients counts so often; without a build folder, builds what it needs
set -euo pipefail
cd "$(dirname "$0")/../.."
each=${1:-200}
[[ $each =~ ^[1-9][0-9]{0,4}$ ]] || { echo "run.sh: count '$each': expected a whole number, 1 to 99999" >&2; exit 2; }
if [ $# -lt 2 ]; then
  source scripts/existing_build.bash
  build_example custom-data
fi
build=$(realpath "${2:-build/$preset}")
program=$build/examples/custom-data
[ -x "$program" ] || { echo "run.sh: there is no $program: build the target custom-data first" >&2; exit 2; }
source scripts/nodes.bash  # a folder for this run, ports, waiting; ends what was started here
expected=$((3 * each))

start() { # NODE
  (cd "$folder" && exec "$program" "node-$1" $((base + 1))) >>"$folder/node-$1.log" 2>&1 &
  pids[$1]=$!
}
# The program's own API is at the node's port plus 1000.
api() { # NODE PATH [curl options]
  curl -sS --fail-with-body --max-time 20 "http://127.0.0.1:$((base + 1000 + $1))$2" "${@:3}"
}
is_up() { api "$1" /data >/dev/null; }
counted() { get "$1" '/v1/kv/global_counter?consistency=local' | jq .request_count; }
has_counted() { [ "$(counted "$1")" -ge "$2" ]; }

acknowledged() { cat "$@" 2>/dev/null | grep -c '^200$' || true; } # FILE...
# A client that counts at one node. It numbers its requests and repeats those that got no answer, for a minute.
client() { # NODE LAST-NUMBER
  local answers=$folder/answers-$1 last end=$((SECONDS + 60))
  while last=$(acknowledged "$answers") && [ "$last" -lt "$2" ] && [ $SECONDS -lt $end ]; do
    api "$1" "/count?who=client-$1&number=[$((last + 1))-$2]" -d '' --fail-early -o /dev/null -w '%{http_code}\n' \
      >>"$answers" 2>/dev/null || sleep 0.05
  done
}
start_clients() { # LAST-NUMBER
  local node
  for node in 1 2 3; do
    client $node "$1" &
    pids[1$node]=$!
  done
}
await_clients() {
  wait "${pids[11]}" "${pids[12]}" "${pids[13]}"
  unset 'pids[11]' 'pids[12]' 'pids[13]'
}

everywhere() { curl -sS --max-time 2 "http://127.0.0.1:[$((base + 1001))-$((base + 1003))]/data"; }
told_after() { everywhere | jq -se --arg key "$1" --argjson version "$2" \
  'map(.[$key]) | select(all(.told_version >= $version)) | map(.told_after_ms) | max * 10 | round / 10'; }
slowest=0
# Changes one thing at a node and waits until events have told all three.
change() { # NODE PATH VALUE KEY
  local version after
  version=$(api "$1" "$2" -X PUT -d "$3" | jq .version)
  until_true 10 "all nodes are told that $2 is $3" told_after "$4" "$version" >"$folder/told"
  after=$(tail -n 1 "$folder/told")
  slowest=$(jq -n "[$slowest, $after] | max")
  echo "   $2 = $3, changed at node-$1: the last node was told after $after ms"
}

echo "1. Three nodes start"
for node in 1 2 3; do start $node; done
for node in 1 2 3; do until_true 30 "node-$node is ready" is_up $node; done
until_true 15 "three active nodes" has_active 1 3
api 3 /data | jq -r 'to_entries[] | "   \(.key): \(.value.value | tojson)"'

third=$((each / 3))
echo "2. Three clients count at once, each at its own node, while a flag and a setting change"
start_clients $third
change 2 /flags/beta_feature true feature_flags
change 3 /config/timeout_seconds 45 app_config
await_clients

until_true 15 "a node leads" find_leader 1
number=${leader#node-}
other=$((number % 3 + 1))
start_clients "$each"
until_true 60 "the clients count on" has_counted $other $((3 * third + 1))
{ kill -9 "${pids[$number]}" && wait "${pids[$number]}"; } 2>/dev/null || true  # the shell need not report it
killed=$(now)
echo "3. kill -9 of $leader, which leads, after $(counted $other) of $expected"
new_leader() { local l; l=$(leader_of $other); [ -n "$l" ] && [ "$l" != "$leader" ]; }
until_true 15 "another node leads" new_leader
echo "   $(leader_of $other) leads after $(($(now) - killed)) ms, and $leader is started again"
start "$number"
until_true 30 "$leader is ready" is_up "$number"
echo "   it is back with $(counted "$number") of $expected"
await_clients
change "$number" /flags/dark_mode false feature_flags

answered=$(acknowledged "$folder"/answers-*)
[ "$answered" -eq "$expected" ] || fail "all $expected requests are acknowledged within a minute: $answered are"
total=$(get "$number" /v1/kv/global_counter | jq .request_count)
lost=$((expected - total))
printf '\n%10s %10s %10s   %s\n' counted expected lost 'last node saw a change after'
printf '%10d %10d %10d   %s ms\n' "$total" "$expected" "$lost" "$slowest"
for node in 1 2 3; do kill "${pids[$node]}"; done
for node in 1 2 3; do wait "${pids[$node]}" || fail "node-$node stops cleanly"; done
pids=()
[ $lost -eq 0 ] || fail "every acknowledged request is counted once"
