#!/bin/sh
# repair.sh STATEFULSET: replaces the failed pods that block a rollout, until the rollout is complete.
set -eu
exec quorate rollout "$1"
