/// Backups and restores of a running cluster.
///
/// [ConsistentCut] takes snapshots of all groups at one moment, and [BackupService] streams them.
/// [RestoreService] loads a snapshot into a new group.
@NullMarked
package io.quorate.services.backup;

import org.jspecify.annotations.NullMarked;
