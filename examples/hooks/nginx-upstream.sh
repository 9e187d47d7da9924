#!/bin/sh
# Renders the healthy instances of a service as an nginx upstream, and reloads nginx if they have changed.
# Usage: nginx-upstream.sh SERVICE FILE RELOAD_COMMAND...
set -eu
service=$1 file=$2
shift 2

render() {
  instances=$(curl --silent --show-error --fail ${CLUSTERKIT_LOCAL_AUTHORITIES:+--cacert "$CLUSTERKIT_LOCAL_AUTHORITIES"} \
    "$CLUSTERKIT_LOCAL_ADDRESS/v1/services/$service?passing=true") || exit
  # nginx refuses an upstream without a server.
  printf '%s' "$instances" | jq -r --arg name "$service" '
    [.instances[] | select(.port > 0 and (.address | test("^[A-Za-z0-9.:_-]+$")))
     | "  server \(.address | if contains(":") then "[\(.)]" else . end):\(.port);"]
    | "upstream \($name) {", (sort[] // "  server 127.0.0.1:1 down;"), "}"'
}

# FILE.loaded is what nginx has, so a reload that failed is repeated with the next attempt.
wanted=$(render)
if [ -e "$file" ] && [ -e "$file.loaded" ] && [ "$wanted" = "$(cat "$file.loaded")" ]; then exit 0; fi

# Wait until the burst is over, but at most ten seconds.
for _ in 1 2 3 4 5 6 7 8 9 10; do
  sleep 1
  before=$wanted
  wanted=$(render)
  [ "$wanted" != "$before" ] || break
done

# nginx could not start with a file that it refuses. Without a former file, an upstream without servers is restored.
if [ -e "$file" ]; then former=$(cat "$file"); else former="upstream $service { server 127.0.0.1:1 down; }"; fi
write() {
  printf '%s\n' "$1" >"$file.new"
  mv "$file.new" "$file"
}
trap 'write "$former"' EXIT
trap 'exit 1' TERM
rm -f "$file.loaded"
write "$wanted"
"$@"
trap - EXIT
cp "$file" "$file.loaded"
