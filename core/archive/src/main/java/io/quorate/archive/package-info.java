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
///
/// | package | task | begin reading at |
/// | --- | --- | --- |
/// | `format` | the files, and what can be restored from them | `Catalog` |
/// | `write` | `quorate backup run` | `Archiver` |
/// | `replay` | `quorate backup extract`, `verify` and `changes` | `Replay`, `Causes` |
@NullMarked
package io.quorate.archive;

import org.jspecify.annotations.NullMarked;
