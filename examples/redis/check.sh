#!/bin/sh
# The health check. It writes, because a server that is full or read-only still responds to PING.
# Exit code 1 would only be a warning.
reply=$(redis-cli -h "$1" SET health 1 2>&1)
echo "$reply"
[ "$reply" = OK ] || exit 2
