/// Finds one moment of several groups, for a backup or a read version.
///
/// [ConsistentCut] has the method. [SnapshotCut] takes the snapshots of a backup with it, and
/// [RevisionCut] the revisions of a read version. [ReadVersionService] lets requests share a cut,
/// and [PauseTurns] keeps their pauses from starving the writers.
@NullMarked
package io.quorate.services.cut;

import org.jspecify.annotations.NullMarked;
