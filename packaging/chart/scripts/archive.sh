#!/bin/sh
# archive.sh DIRECTORY RETENTION: archives all writes of the cluster in DIRECTORY.
set -eu
exec quorate backup run "$1" --retention "$2" --listen-metrics-url http://0.0.0.0:2382 --timeout 30
