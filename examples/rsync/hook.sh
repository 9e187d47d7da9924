#!/bin/sh
# Copies and drops partitions of the rsync module `files`, whose path is ./files. A partition is one directory.
# Files never change, so merging needs no versions.
set -eu
partition=$CLUSTERKIT_PARTITION epoch=${CLUSTERKIT_EVENT_EPOCH:-0}

# A call can run long after its node has given up on it. The lock keeps two calls apart, and the epoch stops a drop
# whose partition has returned in the meantime.
refuse_if_late() {
  exec 9>"$partition.lock"
  flock 9
  if [ -e "$partition.epoch" ] && [ "$(cat "$partition.epoch")" -gt "$epoch" ]; then
    echo "the server has seen a later epoch; if this persists, run clusterkit adopt" >&2
    exit 1
  fi
  echo "$epoch" >"$partition.epoch.new"
  # Without -d, the sync of uutils (Ubuntu 26.04) waits for every file system, and reports no write error.
  sync -d "$partition.epoch.new"
  mv "$partition.epoch.new" "$partition.epoch"
  sync -d .
}

# Prints the node that the server at the address $1 names as its owner, or nothing.
owner_at() (
  received=$(mktemp -d)
  trap 'rm -rf "$received"' EXIT
  rsync --ignore-missing-args --contimeout=5 --timeout=60 "rsync://$1/files/owner" "$received/" || exit
  [ ! -e "$received/owner" ] || cat "$received/owner"
)

# refuse_owner OWNER NODE ADDRESS
refuse_owner() {
  echo "the server at $3 is recorded for $1: correct the address of $2," \
    "or if no other node uses the server, run there: echo $2 >files/owner" >&2
  exit 1
}

# The first node that works in the directory claims it. A link cannot replace a file, so only one claim succeeds.
claim_directory() {
  if [ ! -e files/owner ]; then
    mkdir -p files/incoming
    claim=$(mktemp files/incoming/owner.XXXXXX)
    echo "$CLUSTERKIT_NODE" >"$claim"
    chmod 644 "$claim"
    sync -d "$claim"
    ln "$claim" files/owner || [ -e files/owner ]
    rm "$claim"
  fi
  owner=$(cat files/owner)
  [ "$owner" = "$CLUSTERKIT_NODE" ] || refuse_owner "$owner" "$CLUSTERKIT_NODE" "$CLUSTERKIT_TARGET"
}

# The source is dropped after the copy. Clients must then find the files at this node's address, and the source's
# address must have led to the files of its own node.
refuse_servers_of_other_nodes() {
  owner=$(owner_at "$CLUSTERKIT_TARGET")
  if [ "$owner" != "$CLUSTERKIT_NODE" ]; then
    echo "the server at $CLUSTERKIT_TARGET does not serve $PWD/files: correct the address of $CLUSTERKIT_NODE" >&2
    exit 1
  fi
  owner=$(owner_at "$CLUSTERKIT_SOURCE")
  # Both nodes rely on this directory, so neither may drop anything until the operator decides.
  [ "$owner" != "$CLUSTERKIT_NODE" ] || echo "$owner,$CLUSTERKIT_SOURCE_NODE" >files/owner
  [ "${owner:-$CLUSTERKIT_SOURCE_NODE}" = "$CLUSTERKIT_SOURCE_NODE" ] ||
    refuse_owner "$owner" "$CLUSTERKIT_SOURCE_NODE" "$CLUSTERKIT_SOURCE"
}

# An upload without --temp-dir has a name like .photo.Ab12Cd until it is finished. Its client also sends it here.
only_uploads_vanished() {
  ! printf '%s\n' "$1" | grep 'file has vanished' | grep -qv '/\.[^/]*\.[[:alnum:]]\{6\}"'
}

# The filter also works if the source has no such directory.
fetch() {
  rsync --recursive --links --contimeout=5 --timeout=600 "$@" \
    --include="/$partition/***" --exclude='*' "rsync://$CLUSTERKIT_SOURCE/files/" files/
}

# A torn file can also have its full length. A recovery cannot tell which side is intact, and the moves after it
# would overwrite all other copies with this one.
refuse_if_contents_differ() {
  differing=$(fetch --dry-run --checksum --8-bit-output --out-format='%l %n')
  printf '%s\n' "$differing" | while IFS= read -r line; do
    file=files/${line#* }
    if [ -f "$file" ] && [ "$(stat -c %s "$file")" = "${line%% *}" ]; then
      echo "$file differs from its copy at $CLUSTERKIT_SOURCE; delete the damaged one" >&2
      exit 1
    fi
  done
}

copy() {
  refuse_servers_of_other_nodes
  # A power failure can leave a torn file. The source of a move is in sync, so its content wins.
  # In a recovery, either side may be torn, so the longer file wins.
  if [ "${CLUSTERKIT_REASON:-move}" = move ]; then repair=--checksum; else repair=--append-verify; fi
  # Unfinished files stay outside the partition.
  mkdir -p files/incoming "files/$partition"
  status=0
  output=$(fetch "$repair" --fsync --temp-dir=incoming 2>&1) || status=$?
  if [ $status = 24 ] && only_uploads_vanished "$output"; then status=0; fi
  [ $status = 0 ] || { printf '%s\n' "$output" >&2; exit 1; }
  [ $repair = --checksum ] || refuse_if_contents_differ
  # The source may be dropped next, and --fsync does not cover the files' names.
  find "files/$partition" -type d -exec sync -d files {} +
}

claim_directory
refuse_if_late
case $CLUSTERKIT_EVENT_TYPE in
  partition_copy) copy ;;
  partition_drop) rm -rf "files/${partition:?}" ;;
esac
