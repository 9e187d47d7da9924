#!/usr/bin/env bash
# Controls single nodes of scripts/cluster, which installs this file as `node` in the cluster's directory.
# A running node holds a lock on its nodeN.pid, so the pid in an unlocked file is never signaled.
set -euo pipefail
cd "$(dirname "$0")"

usage() {
  cat >&2 <<TXT
usage: $0 start N... [FLAG...]    runs clusterkitd --config nodeN.ini FLAG... in the background, with its log in nodeN.log
       $0 stop N...               sends SIGTERM, and waits until the nodes have exited
       $0 kill N...               does the same with SIGKILL
TXT
  exit 2
}

start() { # N [FLAG...]
  [ -e "node$1.ini" ] || { echo "There is no $PWD/node$1.ini." >&2; exit 1; }
  {
    flock --wait 1 9 || { echo "node-$1 is already running." >&2; exit 1; }
    bin/clusterkitd --config "$PWD/node$1.ini" "${@:2}" >>"node$1.log" 2>&1 &
    echo $! >"node$1.pid"
  } 9>>"node$1.pid"
}

end_with() { # SIGNAL
  local n pid running=()
  for n in "${numbers[@]}"; do
    if [ ! -e "node$n.pid" ] || flock --shared --nonblock "node$n.pid" true; then continue; fi
    running+=("$n")
    pid=$(<"node$n.pid")
    { kill -"$1" "$pid" && kill -CONT "$pid"; } 2>/dev/null || true  # The node may be paused, or may have just exited.
  done
  for n in "${running[@]}"; do flock --shared "node$n.pid" true; done
}

action=${1:-} numbers=()
shift || usage
while [[ ${1:-} =~ ^[0-9]+$ ]]; do numbers+=("$1"); shift; done
[ ${#numbers[@]} -gt 0 ] || usage
case $action:$# in
  start:*) for number in "${numbers[@]}"; do start "$number" "$@"; done ;;
  stop:0) end_with TERM ;;
  kill:0) end_with KILL ;;
  *) usage ;;
esac
