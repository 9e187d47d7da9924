#!/usr/bin/env bash
# Workers share a group on three nodes; they join, leave, are killed and freeze. Exits with 1 when two held one partition, or a count is lost.
#   run.sh [build-folder]    without a build folder, builds what it needs
set -euo pipefail
cd "$(dirname "$0")/../.."
command -v python3 >/dev/null || scripts/install-deps
if [ $# -eq 0 ]; then
  source scripts/existing_build.bash
  update_build
fi
build=$(realpath "${1:-build/$preset}")
[ -x "$build/bin/clusterkitd" ] || { echo "run.sh: there is no $build/bin/clusterkitd: build it first" >&2; exit 2; }
source scripts/nodes.bash  # a folder for this run, ports, waiting; ends what was started here

start 1
start 2 1
start 3 1
for node in 1 2 3; do until_true 60 "node-$node is ready" is_ready $node; done
PYTHONPATH=clients/python/src python3 -B -u examples/workers/show.py "$folder" "$(address 1)" "$(address 2)" "$(address 3)"
