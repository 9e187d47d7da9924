#!/usr/bin/env bash
# run.sh [BUILD]: shards an unmodified Redis over four machines on loopback. Without BUILD, it installs and builds what it needs.
set -euo pipefail
cd "$(dirname "$0")/../.."
if [ $# -eq 0 ]; then
  scripts/install-deps --redis
  source scripts/existing_build.bash
  update_build hooks-script
fi
exec /usr/bin/python3 -B -u examples/redis/demo.py "${1:-build/$preset}"
