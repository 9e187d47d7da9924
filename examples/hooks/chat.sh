#!/bin/sh
# Posts the events as one message to a webhook that takes {"text": ...}, as those of Slack and Mattermost do.
# Usage: chat.sh URL_FILE
set -eu
message=$(jq -cs '{text: map("\(.type): \(.node.id? // .node_id // .status // .key // .seq)") | join("\n")}')
url=$(cat "$1")
# The URL is a secret, so it is not an argument, which `ps` would show.
printf 'url = "%s"\n' "$url" |
  curl --silent --show-error --fail-with-body --config - --header 'Content-Type: application/json' --data "$message"
