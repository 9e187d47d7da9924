# What goes on in the cluster of scripts/demo while somebody looks at its page; sourced after nodes.bash. Requests may fail:
# whoever looks may drain, evict and kill.
declare -A grants

send() { # METHOD NODE PATH [curl's options]
  curl -s --max-time 2 -X "$1" "http://$(address "$2")$3" "${@:4}" || true
}

begin_life() {
  printf '[sink.audit]\nplugin = file\npath = %s/audit.jsonl\n' "$folder" >>"$folder/node1.ini"
  send POST 1 /v1/node/reload -d ''
  send PUT 1 /v1/kv/config/limits.json -d '{"requests_per_second": 1200, "burst": 300}'
  for n in 1 2 3; do
    send PUT $n /v1/services/web/web-$n --json "{\"port\":800$n,\"tags\":[\"v2\"],\"checks\":[{\"ttl\":\"1h\",\"status\":\"passing\"}]}"
  done
} >/dev/null

# One request of a worker: it releases what it should, and reports a load for the rest.
work_as() { # WORKER
  local report
  report=$(jq -c '[.grants[]?] | {run: "1", partitions: 12, released: map(select(.release) | {partition, epoch}),
    load: (map({(.partition): (40 + .epoch % 20)}) | add // {})}' <<<"${grants[$1]:-null}")
  grants[$1]=$(send POST 1 "/v1/groups/mail/workers/$1" --json "$report")
}

# A second of a story that repeats each minute.
live() { # SECOND
  local at=$(($1 % 60)) i
  for ((i = 0; i <= (at < 30 ? at : 60 - at) / 5; i++)); do send PUT 1 "/v1/kv/orders/$i" -d "$1"; done
  send GET 1 /v1/kv/orders/0
  work_as ann
  work_as bob
  [ $at -ge 30 ] || work_as cleo # her lease ends, and the others take over
  case $at in
    0) send PUT 1 "/v1/kv/jobs/backup?acquire=$(send POST 1 /v1/sessions --json '{"name":"backup","ttl":"30s","lock_delay":"0s"}' | jq -r .id)" -d '' ;;
    10) send POST 1 /v1/nodes/node-4/drain -d '' ;;
    25) send POST 1 /v1/nodes/node-4/undrain -d '' ;;
    35) send POST 2 '/v1/services/web/web-2/fail?note=the+database+does+not+answer' -d '' ;;
    50) send POST 2 /v1/services/web/web-2/pass -d '' ;;
  esac
} >/dev/null
