#!/usr/bin/env bash
# run.sh [BUILD]: shards PostgreSQL over two Patroni pairs behind PgBouncer. Without BUILD, it installs and builds what it needs.
set -euo pipefail
cd "$(dirname "$0")/../../.."
if [ $# -eq 0 ]; then
  examples/postgres/failover/in_namespaces.sh true
  scripts/install-deps --patroni
  source scripts/existing_build.bash
  update_build hooks-script
fi
PYTHONPATH=examples/postgres exec /usr/bin/python3 -B -u examples/postgres/failover/failover_demo.py "${1:-build/$preset}"
