#!/bin/sh
# restore.sh BACKUP SOURCE FLAG...: creates the data directory from a backup, unless this pod has done so before.
# SOURCE names the claim and the backup. The file DATA.source keeps it, and start.sh reads that file too.
set -eu
backup=$1 source=$2
shift 2
record=$QUORATE_DATA_DIR.source

if [ -e "$QUORATE_DATA_DIR" ]; then
  if [ "$(cat "$record" 2>/dev/null)" = "$source" ]; then
    echo "This node has restored $source before."
    exit 0
  fi
  echo "$source cannot be restored, because the volume has other data. To keep these data, clear restore.claim." >&2
  echo "To restore the backup, install a release with another name." >&2
  exit 1
fi
if [ "${FOUNDED:-}" = "$source" ]; then
  echo "This release has restored $source before, and its volume is lost. A second restore would drop all later writes." >&2
  echo "To restore a backup, uninstall the release, delete its claims, and install it again." >&2
  exit 1
fi
echo "$source" >"$record"
sync "$record" "${record%/*}"
rm -rf "$QUORATE_DATA_DIR.restoring"
# The exit code 3 means that a group with an unusable file was left out. The others are restored.
quorate snapshot restore "$backup" --data-dir "$QUORATE_DATA_DIR.restoring" "$@" || [ $? = 3 ]
mv -T "$QUORATE_DATA_DIR.restoring" "$QUORATE_DATA_DIR"
sync "${QUORATE_DATA_DIR%/*}"
