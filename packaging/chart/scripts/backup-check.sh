#!/bin/sh
# backup-check.sh DIRECTORY: fails unless a backup could log in as root and write to DIRECTORY. It saves none, because
# that would push an older backup out.
set -eu
if ! probe=$(mktemp "$1/.check.XXXXXX"); then
  echo "The backups cannot be written to backup.claim. Check the permissions of its volume, and podSecurityContext." >&2
  exit 1
fi
rm "$probe"
# Only root may list the users.
if ! quorate user list --timeout 30 >/dev/null; then
  echo "The backups cannot call the cluster as root. Check tls.clientSecret and auth.rootPasswordSecret." >&2
  exit 1
fi
echo "The backups can log in, and write to their claim."
