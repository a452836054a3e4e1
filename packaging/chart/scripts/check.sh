#!/bin/sh
# check.sh NAME DOMAIN REPLICAS [PODS]: fails if Kubernetes would restart a pod NAME-N.DOMAIN while another one is down.
# A rolling update begins at the highest number, and waits only for the pods that it has passed. So no pod may be down
# below a ready one, except for the PODS that cannot start and that the upgrade replaces at once. Any other upgrade
# continues, because it may be the repair.
set -eu
name=$1 domain=$2 ordinal=$3 repairable=${4:-}

# The page needs no TLS and no user. The image may lack curl, but bash can connect.
is_ready() {
  # shellcheck disable=SC2016
  timeout 5 bash -c 'exec 3<>"/dev/tcp/$0/2381" && printf "GET /readyz HTTP/1.0\r\n\r\n" >&3 && head -n 1 <&3' \
    "$1.$domain" 2>/dev/null | grep -q '^HTTP/1\.1 200 '
}

# Without these programs, all pods would seem to be down.
timeout 5 bash -c :

ready=
while [ "$ordinal" -gt 0 ]; do
  ordinal=$((ordinal - 1))
  if is_ready "$name-$ordinal"; then
    ready=${ready:-$name-$ordinal}
  elif echo " $repairable " | grep -qF " $name-$ordinal "; then
    echo "$name-$ordinal cannot start, so the upgrade replaces it first."
  elif [ -n "$ready" ]; then
    echo "$name-$ordinal is not ready. The upgrade could restart $ready meanwhile, and lose the quorum." >&2
    echo "Repair $name-$ordinal first. If only this upgrade can repair it, keep the replicas and add --no-hooks." >&2
    exit 1
  fi
done
[ -n "$ready" ] || exit 0

# The templates cannot check these in a rollback, or for a tool that only renders them, such as Argo CD.
if [ -z "${INSTALLED_DEFAULTS:-}" ]; then
  echo "The ConfigMap $name-state is missing, so this release is older than 0.9.0. Upgrade it with the chart and the" >&2
  echo "image of 0.9.0 first." >&2
  exit 1
fi
if [ "${ASSUMED_DEFAULTS:-}" = safe ] && [ "$INSTALLED_DEFAULTS" = legacy ]; then
  echo "This release has the legacy defaults, but was rendered with those of a new one. These would cut off its" >&2
  echo "clients in other namespaces, and its restarted nodes. Set the value defaults=legacy." >&2
  exit 1
fi
if [ $(((STEP - INSTALLED_STEP) / 2)) -ne 0 ]; then
  echo "tls.peers would change by more than one step, so restarted nodes could not talk to the others." >&2
  echo "See \"Turn on TLS later\" in docs/operations/kubernetes.md." >&2
  exit 1
fi
