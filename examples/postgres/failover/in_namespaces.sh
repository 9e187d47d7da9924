#!/usr/bin/env bash
# in_namespaces.sh COMMAND...: runs a command with its own network, mounts and processes, or exits with 77 if that is not allowed.
set -euo pipefail
export PATH=$PATH:/usr/sbin
# The shell stays as process 1, which reaps the servers that Patroni has detached. A probe can run before ip is installed.
enter=(unshare --map-root-user --net --ipc --pid --mount-proc --kill-child
  sh -c '{ ! command -v ip >/dev/null || ip link set lo up; } && "$@"; exit' sh)
# AppArmor can allow a user namespace and deny its capabilities, so the probe has to use them.
if ! error=$("${enter[@]}" true 2>&1); then
  echo "skipped: this machine allows no user namespaces with capabilities ($error)." \
    "On Ubuntu, run 'sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0', which lasts until the next boot."
  exit 77
fi
exec "${enter[@]}" "$@"
