#!/bin/sh
# shrink.sh NAME DOMAIN REPLICAS SECONDS: removes the members NAME-N.DOMAIN whose N is REPLICAS or more.
# With placement, it first drains them, and waits up to SECONDS for that.
set -eu
name=$1 domain=$2 replicas=$3 seconds=$4

if ! members=$(quorate member list --timeout 15); then
  if getent hosts "$name-$replicas.$domain" >/dev/null; then
    echo "The cluster cannot shrink while it does not answer. Repair it first, with the present number of replicas." >&2
    exit 1
  fi
  # This upgrade may be the repair.
  echo "The cluster does not answer. It has no pod $name-$replicas, so the upgrade continues."
  exit 0
fi

surplus=$(echo "$members" |
  sed -n "s|^ *\([0-9a-f]*\) .*://$name-\([0-9]*\)\.$domain:2380 *\$|\2 \1|p" |
  sort -rn |
  while read -r ordinal id; do
    [ "$ordinal" -lt "$replicas" ] || echo "$id"
  done)
[ -n "$surplus" ] || exit 0

# All members are marked before the wait, so that no replica stays on another member that leaves.
drain() {
  marked=
  for id in $surplus; do
    if answer=$(quorate member drain "$id" --no-wait --timeout 15 2>&1); then
      marked="$marked $id"
    # An earlier attempt may have begun to remove the member.
    elif ! echo "$answer" | grep -q 'no member has this name or id'; then
      echo "$answer" >&2
      for each in $marked; do
        quorate member drain "$each" --undo --timeout 15
      done
      echo "The cluster cannot shrink to $replicas nodes. No member was removed." >&2
      exit 1
    fi
  done
  end=$(($(date +%s) + seconds))
  for id in $marked; do
    left=$((end - $(date +%s)))
    if [ "$left" -le 0 ] || ! timeout "$left" quorate member drain "$id" --timeout 15; then
      echo "The drain has not finished, and continues by itself. Repeat the upgrade when quorate status shows no moves." >&2
      exit 1
    fi
  done
}

# A drain would turn on placement in a cluster that does not use it. It also needs three nodes that remain.
if [ "$replicas" -ge 3 ]; then
  groups=$(quorate group list --timeout 15 -o json)
  if echo "$groups" | grep -q '"replicas":'; then
    drain
  fi
fi

# A member may be needed until another one that is down has been removed. The job's next attempt then removes it.
status=0
for id in $surplus; do
  quorate member remove "$id" --timeout 15 || status=1
done
exit "$status"
