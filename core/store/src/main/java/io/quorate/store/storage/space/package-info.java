/// The size of a group, and how much of the disk it takes.
///
/// | size | what |
/// | --- | --- |
/// | counted | all versions that are not purged, each with its key, its value and a fixed amount |
/// | on disk | an estimate of the engine, with dead space |
/// | in use | the smaller of the counted size, and the size on disk without dead values. The quota applies to it |
///
/// The store updates the counted size wherever it writes or purges versions, and stores the new sum
/// in the same batch. Compression may make the size on disk smaller than the counted size. A
/// compaction lowers the counted size at once, and the size on disk only when the space is
/// reclaimed.
///
/// [SpaceAccount] keeps these sizes, and the length of the versions in a snapshot file. [Recount]
/// counts a store that has no stored sum. [PrefixTally] divides the counted size among the prefixes
/// of the keys.
@NullMarked
package io.quorate.store.storage.space;

import org.jspecify.annotations.NullMarked;
