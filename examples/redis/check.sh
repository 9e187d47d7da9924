#!/bin/sh
# The health check. redis-cli fails with exit code 1, which would only be a warning.
redis-cli -e -h "$1" ping || exit 2
