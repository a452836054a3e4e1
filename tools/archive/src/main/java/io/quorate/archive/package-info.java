/// The continuous backup: an *archive* of the logs of all groups, and its replay.
/// `docs/internals/archive-format.md` describes the files, and
/// `docs/decisions/0020-a-backup-archives-the-log.md` gives the reasons.
///
/// | term | meaning |
/// | --- | --- |
/// | base | a snapshot of each group, all of one moment |
/// | mark | a time, with the entries that have arrived since the previous mark |
/// | chain | log files that follow each other without a gap |
/// | generation | a base, and the log files that follow it in its chain |
/// | moment | a state that can be restored. A `MomentId` names it |
///
/// | package | task | begin reading at |
/// | --- | --- | --- |
/// | `format` | the files, and what can be restored from them | `Catalog` |
/// | `write` | `quorate backup run` | `BackupRun`, `Archiver` |
/// | `upload` | the copy in a bucket | `Upload` |
/// | `replay` | `quorate backup extract`, `verify` and `changes` | `Moments`, `ArchiveReplay`, `Causes` |
@NullMarked
package io.quorate.archive;

import org.jspecify.annotations.NullMarked;
