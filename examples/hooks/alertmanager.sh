#!/bin/sh
# Raises an alert in Alertmanager when a node fails, and resolves it when the node returns or is removed.
# Usage: alertmanager.sh URL
set -eu
[ "$CLUSTERKIT_EVENT_TYPE" != gap ] || exit 0
# Alertmanager resolves an alert without an end after five minutes, unless it is sent again. Without a start, it takes the end for it.
alerts=$(jq -c 'now as $now | [{
  labels: {alertname: "ClusterKitNodeFailed", node: .node.id},
  startsAt: ($now | todate),
  endsAt: ($now + (if .reason == "health_check_failure" then 7 * 86400 else 0 end) | todate)
}]')
exec curl --silent --show-error --fail-with-body --header 'Content-Type: application/json' --data "$alerts" "$1/api/v2/alerts"
