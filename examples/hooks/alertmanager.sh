#!/bin/sh
# Raises an alert in Alertmanager when a node fails, and resolves it when the node returns or is removed.
# Usage: alertmanager.sh URL
set -eu
[ "$CLUSTERKIT_EVENT_TYPE" != gap ] || exit 0
# Alertmanager resolves an alert without an end after five minutes, unless it is sent again.
alerts=$(jq -c '[{
  labels: {alertname: "ClusterKitNodeFailed", node: .node.id},
  endsAt: (now + (if .reason == "health_check_failure" then 7 * 86400 else 0 end) | todate)
}]')
exec curl --silent --show-error --fail-with-body --json "$alerts" "$1/api/v2/alerts"
