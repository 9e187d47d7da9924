#!/bin/sh
# Copies and drops partitions of the rsync module `files`, whose path is ./files. A partition is one directory. Files never change,
# so merging needs no versions. The lock also keeps out a hook that has outlived a killed node.
set -eu
exec 9>"$CLUSTERKIT_PARTITION.lock"
flock 9
case $CLUSTERKIT_EVENT_TYPE in
  partition_copy)
    rsync --recursive --ignore-existing --fsync --contimeout=5 --timeout=20 --exclude='.*' \
      --include="/$CLUSTERKIT_PARTITION/***" --exclude='*' "rsync://$CLUSTERKIT_SOURCE/files/" files/ ;;
  partition_drop)
    rm -rf "files/$CLUSTERKIT_PARTITION" ;;
esac
