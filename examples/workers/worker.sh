#!/usr/bin/env bash
# worker.sh ID: a worker of the group "mail" that needs only curl and jq. It follows the protocol in docs/develop/workers.md.
url=127.0.0.1:8081/v1/groups/mail/workers/$1 run=$$-$RANDOM version=0 released=[]
trap 'curl -s -X DELETE "$url?run=$run" >/dev/null; exit' TERM INT          # a graceful leave
while :; do
  request="{\"run\":\"$run\",\"partitions\":4,\"ttl\":\"10s\",\"version\":$version,\"released\":$released}"
  sent=$SECONDS
  response=$(curl -s --fail-with-body --max-time 5 -d "$request" "$url?wait=1s") || { echo "$response" >&2; sleep 1; continue; }
  version=$(jq .version <<<"$response")
  released=$(jq -c '[.grants[] | select(.release)]' <<<"$response")         # no work runs between two rounds
  [ "$released" = [] ] || continue
  for partition in $(jq -r '.grants[].partition' <<<"$response"); do
    ((SECONDS - sent < 7)) || break                                         # the work must end within the lease
    timeout 1 echo "$1 works on $partition"
  done
done
