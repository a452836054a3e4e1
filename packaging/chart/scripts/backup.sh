#!/bin/sh
# backup.sh DIRECTORY KEEP: saves all groups to DIRECTORY/TIME, and keeps the newest KEEP backups of this cluster.
set -eu
cd "$1"
keep=$2
time=$(date -u +%Y%m%dT%H%M%SZ)

# A job that was started by hand may run beside a scheduled one.
exec 9>.lock
flock 9
rm -rf unfinished
report=$(quorate snapshot save unfinished --all-groups --timeout 30 -o json)
echo "$report"
# Such a backup must not take the place of a good one.
if ! echo "$report" | grep -q '"consistent": *true'; then
  echo "The backup is not kept, because its groups do not show one moment. See quorate status." >&2
  exit 1
fi
mv -T unfinished "$time"
ln -sfn "$time" latest
sync .
echo "saved $time"

# A release that is installed again has the same cluster id, so a backup is this cluster's only if it names one of its
# disks. The file disks.txt spares later jobs the reading of the snapshot.
kept=0
for backup in "$time" $(printf '%s\n' [0-9]*T[0-9]*Z | grep -vx "$time" | sort -r); do
  if [ ! -s "$backup/disks.txt" ]; then
    quorate snapshot status "$backup/default.db" -o json | grep -oE '"[0-9a-f]{32}"' >"$backup/disks.txt" || true
  fi
  if [ "$backup" != "$time" ] && ! grep -qsFf "$time/disks.txt" "$backup/disks.txt"; then
    echo "kept $backup, because it is damaged or belongs to another cluster: delete it when you no longer need it"
  elif [ "$kept" -lt "$keep" ]; then
    kept=$((kept + 1))
  else
    rm -r "$backup"
  fi
done
