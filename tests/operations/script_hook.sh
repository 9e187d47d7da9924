#!/bin/sh
# script_hook.sh ADDRESS: passes the events that concern this node to script_kv.py, and fails if the store does.
read -r event
case $event in
  *"\"copy_to_node\":\"$CLUSTERKIT_NODE\""* | *'"type":"node_rejoin"'*)
    exec curl --silent --show-error --fail-with-body --noproxy '*' --data-binary "$event" "http://$1/event" >&2 ;;
esac
