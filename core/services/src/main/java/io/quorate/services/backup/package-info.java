/// Backups and restores of a running cluster.
///
/// [BackupService] streams snapshots of all groups from one moment. [RestoreService] loads a
/// snapshot into a new group.
@NullMarked
package io.quorate.services.backup;

import org.jspecify.annotations.NullMarked;
