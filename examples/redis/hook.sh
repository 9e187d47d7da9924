#!/bin/bash
# Copies, drops and opens partitions of Redis. README.md describes the keys on a server.
#
# A call can be repeated, and can run long after its node has given up on it. Each step is therefore one Lua script,
# which compares the call's epoch with the server's and changes the data atomically.
set -euo pipefail
LC_ALL=C  # Substitutions are slow in multibyte locales.
step_timeout=20  # Seconds.

# Every step begins with these definitions.
common='
  local partition, epoch, cluster, partition_count = KEYS[1], ARGV[1], ARGV[2], ARGV[3]
  local node, connect = ARGV[4], ARGV[5]  -- The call takes the server for that of `node`. `connect` reaches it.
  local unknown = "?"

  local function refuse(reason) error(reason, 0) end
  local function is_later(key) return tonumber(redis.call("HGET", key, partition) or 0) > tonumber(epoch) end
  local function process_id() return string.match(redis.call("INFO", "server"), "run_id:(%x+)") end

  -- From now on, the server refuses clients with an older map, and older drops.
  local function raise_fence()
    if not is_later("fence") then redis.call("HSET", "fence", partition, epoch) end
  end

  local function refuse_if_later(key)
    if is_later(key) then refuse("the server has seen a later epoch; if this persists, run clusterkit adopt") end
  end

  -- Only "clusterkit adopt" raises epochs to the Unix time in milliseconds.
  local function was_adopted()
    for _, fence in ipairs(redis.call("HVALS", "fence")) do
      if tonumber(fence) >= tonumber(epoch) then return false end
    end
    return tonumber(epoch) >= 1e12
  end

  -- A new cluster does not know where the keys are, and its epochs cannot be compared with those of the old one.
  local function check_cluster(may_adopt)
    local owner, count = unpack(redis.call("HMGET", "cluster", "id", "partition_count"))
    if not owner or owner == cluster or cluster == "" then return end
    if count and count ~= partition_count then
      refuse("the server was written under another cluster, with " .. count .. " partitions; " ..
             "bootstrap with that cluster.partition_count, and run clusterkit adopt")
    end
    if not (may_adopt and was_adopted()) then
      refuse("the server was written under another cluster; run clusterkit adopt")
    end
    redis.call("HSET", "cluster", "id", cluster)
    redis.call("SET", "owner", node)  -- The nodes of the new cluster may have other IDs.
  end

  local function refuse_owner(owner)
    local problem = owner == unknown and "has data whose owner is unknown" or "is recorded for " .. owner
    refuse("the server " .. problem .. ": correct the address of " .. node .. ", or if no other node uses the " ..
           "server, run " .. connect .. " SET owner " .. node)
  end

  -- Two nodes can reach one server under different addresses, and the drop of one would delete the data of the other.
  -- The cluster relies on the data of a source, and of a server that it opens, so their node is always recorded.
  -- The target of a copy may be a newcomer with a wrong address, so it claims only a server that was never in use.
  local function claim(has_data)
    local owner = redis.call("GET", "owner")
    local process = redis.call("HGET", "cluster", "owner_process")
    if not owner then
      local was_used = redis.call("EXISTS", "counter") + redis.call("HEXISTS", "cluster", "partition_count") > 0
      owner = (was_used and not has_data) and unknown or node
    elseif owner ~= node and process and process ~= process_id() then
      owner = unknown  -- The record may have come with the dump of another machine. Copies must repair that server.
    elseif owner ~= node and owner ~= unknown then
      if has_data and not string.find("," .. owner .. ",", "," .. node .. ",", 1, true) then
        redis.call("APPEND", "owner", "," .. node)  -- Neither node may drop anything until the operator decides.
      end
      refuse_owner(owner)
    end
    redis.call("SET", "owner", owner)
    redis.call("HSET", "cluster", "owner_process", process_id())
  end

  local function enter(may_adopt, has_data)
    check_cluster(may_adopt)
    refuse_if_later("dropped")
    claim(has_data)
    raise_fence()
    redis.call("HSET", "cluster", "partition_count", partition_count)
  end'

# A move must not adopt its target: only a recovery also merges the other partitions that the target has.
fence_target='enter(ARGV[6] ~= "move", ARGV[6] == "open")'

# The fence comes before the scan, so each write is either in the scan, or comes from a client that knows the target.
# A batch is small, because Redis serves nobody else meanwhile. Unlike DUMP, MessagePack suits every Redis version.
read_batch='
  enter(true, true)
  local cursor, process = ARGV[6], process_id()
  if cursor ~= "0" and ARGV[7] ~= process then refuse("the server has restarted during the copy") end
  local fields, bytes = {}, 0
  repeat
    local page = redis.call("HSCAN", partition, cursor, "COUNT", 10)
    cursor = page[1]
    for _, text in ipairs(page[2]) do
      fields[#fields + 1] = text
      bytes = bytes + #text
    end
  until cursor == "0" or #fields >= 16000 or bytes >= 1e6
  return cmsgpack.pack(cursor, process, redis.call("HGET", "cluster", "id"), fields)'

# Clients write to the target during the copy, so the higher version of each key stays.
merge_batch='
  local reply = string.sub(ARGV[6], 1, -2)  -- redis-cli has appended a newline.
  if string.sub(reply, 1, 3) ~= "OK " then refuse("reading the source failed: " .. reply) end
  local cursor, source_process, source_cluster, fields = cmsgpack.unpack(string.sub(reply, 4))
  if source_process == process_id() then refuse("the source and the target are the same server") end
  enter(false, false)
  if source_cluster then redis.call("HSETNX", "cluster", "id", source_cluster) end
  for i = 1, #fields, 2 do
    local stored = redis.call("HGET", partition, fields[i]) or ""
    if string.sub(stored, 1, 40) < string.sub(fields[i + 1], 1, 40) then
      redis.call("HSET", partition, fields[i], fields[i + 1])
    end
  end
  return cursor .. " " .. source_process'

# A later fence means that the partition may have returned. If it has not, the node retries with a new epoch.
drop='
  check_cluster(false)
  refuse_if_later("fence")
  local owner = redis.call("GET", "owner") or unknown
  if owner ~= node and (owner ~= unknown or redis.call("EXISTS", partition) == 1) then refuse_owner(owner) end
  redis.call("UNLINK", partition)
  raise_fence()
  redis.call("HSET", "dropped", partition, epoch)'

fail() {
  echo "$1" >&2
  exit 1
}

# prepare NODE ADDRESS STEP [ARGUMENT...] sets host, port and request. The reply is "OK " and a result, or an error.
prepare() {
  local cluster=${CLUSTERKIT_CLUSTER_ID:-} script="$common
    local succeeded, result = pcall(function() $3 end)
    return succeeded and 'OK ' .. (result or '') or result"
  host=${2%:*} port=${2##*:}
  host=${host//[][]/}
  # A restore keeps the first eight digits of the cluster's ID.
  request=(EVAL "$script" 1 "$CLUSTERKIT_PARTITION" "$CLUSTERKIT_EVENT_EPOCH" "${cluster:0:8}"
    "${CLUSTERKIT_PARTITION_COUNT:-}" "$1" "redis-cli -h $host -p $port" "${@:4}")
}

# transfer [-x] NODE ADDRESS STEP [ARGUMENT...] replaces its subshell with redis-cli, which prints the reply and exits
# with 0 even after an error reply. With -x, standard input is the last argument.
transfer() {
  local options=(--raw)
  if [ "$1" = -x ]; then options+=(-x) && shift; fi
  prepare "$@"
  exec timeout --verbose "$step_timeout" redis-cli "${options[@]}" -h "$host" -p "$port" "${request[@]}" 2>&1
}

# send WORD... sends an inline command on descriptor 3, and fails unless the reply begins with OK.
send() {
  local words=("${@//\\/\\\\}") line reply
  words=("${words[@]//\"/\\\"}")
  printf -v line '"%s" ' "${words[@]//$'\n'/\\n}"
  echo "$line" >&3
  while read -r -t "$step_timeout" reply <&3; do
    case $reply in
      \$*) ;;  # This is the length of the string that follows.
      OK* | +OK*) return ;;
      *) fail "${reply%$'\r'}" ;;
    esac
  done
  fail "$CLUSTERKIT_TARGET did not respond"
}

# at_target STEP [ARGUMENT...] runs a step that transfers no keys. Bash connects by itself, because a third start of
# redis-cli would make the copy of a small partition about 40 % slower.
at_target() {
  prepare "$CLUSTERKIT_NODE" "$CLUSTERKIT_TARGET" "$@"
  exec 3<>"/dev/tcp/$host/$port"
  [ -z "${REDISCLI_AUTH:-}" ] || send AUTH "$REDISCLI_AUTH"
  send "${request[@]}"
  exec 3>&-
}

copy() {
  local cursor=0 process='' reply
  at_target "$fence_target" "${CLUSTERKIT_REASON:-move}"
  while true; do
    reply=$(transfer "$CLUSTERKIT_SOURCE_NODE" "$CLUSTERKIT_SOURCE" "$read_batch" "$cursor" "$process" |
      transfer -x "$CLUSTERKIT_NODE" "$CLUSTERKIT_TARGET" "$merge_batch") || fail "the transfer failed: $reply"
    [[ $reply == "OK "* ]] || fail "$reply"
    read -r _ cursor process <<<"$reply"
    [ "$cursor" != 0 ] || break
  done
}

case $CLUSTERKIT_EVENT_TYPE in
  partition_copy) copy ;;
  partition_drop) at_target "$drop" ;;
  # A single server gets no copy, so this call adopts it.
  partition_open) at_target "$fence_target" open ;;
esac
