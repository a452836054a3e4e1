#!/bin/sh
# place.sh install|upgrade POD: turns on placement by giving the group default seven voters, unless it has a number.
# Without placement, each node votes in each group. POD is the host of a pod that only a large release has.
set -eu
occasion=$1 pod=$2

until groups=$(quorate group list --timeout 15 -o json); do
  if [ "$occasion" = install ]; then
    echo "The new cluster does not answer yet."
    sleep 2
  elif getent hosts "$pod" >/dev/null; then
    # This upgrade may be the repair.
    echo "The cluster does not answer. It already has the pod ${pod%%.*}, so the upgrade continues."
    exit 0
  else
    echo "The cluster cannot turn on placement while it does not answer. Repair it first, with the present number of replicas." >&2
    exit 1
  fi
done

# Only the object of a group has the field "protocol". So this puts each group on a line of its own.
if echo "$groups" | sed 's/{"group":"[^"]*","protocol"/\n&/g' | grep '^{"group":"default",' | grep -q '"replicas":'; then
  echo "The group default already has a number of voters."
elif ! quorate group set default --replicas 7 --timeout 15; then
  echo "More than nine nodes need placement, but the cluster has not turned it on: see the error above." >&2
  exit 1
fi
