#!/bin/sh
# archive-verify.sh SOURCE DIRECTORY OPTION...: verifies the archive that is written in DIRECTORY, as SOURCE has it.
set -eu
source=$1 directory=$2
shift 2
exec quorate backup verify "$source" --report-to "$directory" --work-dir /archives "$@"
