#!/bin/sh
# archive.sh DIRECTORY RETENTION [OPTION...]: archives all writes of the cluster in DIRECTORY.
set -eu
directory=$1 retention=$2
shift 2
exec quorate backup run "$directory" --retention "$retention" --listen-metrics-url http://0.0.0.0:2382 --timeout 30 "$@"
