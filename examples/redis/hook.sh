#!/bin/bash
# Copies and drops partitions of Redis. A partition is one hash, and each value starts with its version.
set -euo pipefail
at() { timeout 20 redis-cli -e -u "redis://$1" "${@:2}"; }
merge="
  if ARGV[1] == '' then return end
  redis.call('RESTORE', KEYS[2], 0, ARGV[1], 'REPLACE')
  local t = redis.call('HGETALL', KEYS[2])
  for i = 1, #t, 2 do
    if (redis.call('HGET', KEYS[1], t[i]) or '') < t[i + 1] then redis.call('HSET', KEYS[1], t[i], t[i + 1]) end
  end
  redis.call('DEL', KEYS[2])"

case $CLUSTERKIT_EVENT_TYPE in
  partition_copy)
    at "$CLUSTERKIT_SOURCE" DUMP "$CLUSTERKIT_PARTITION" | head -c -1 |
      at "$CLUSTERKIT_TARGET" -x EVAL "$merge" 2 "$CLUSTERKIT_PARTITION" incoming ;;
  partition_drop)
    at "$CLUSTERKIT_TARGET" UNLINK "$CLUSTERKIT_PARTITION" ;;
esac >/dev/null
