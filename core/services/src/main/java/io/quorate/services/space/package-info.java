/// Limits the disk space of each group, and returns space that is no longer needed.
///
/// | class | task |
/// | --- | --- |
/// | [Quota] | admits or refuses each write |
/// | [AutoCompactor] | compacts old revisions as the group's settings say |
/// | [MachineCompactor] | compacts the log of a user's machine after a snapshot |
/// | [EarlyCompaction] | compacts the oldest history of a group near its quota |
/// | [SpaceAlarms] | disarms the alarm `NOSPACE` when there is room again |
/// | [DeleteCompactor] | compacts one revision more if a full disk needs the space of a delete |
/// | [Reclaimer] | returns the dead space of all groups to the disk |
///
/// **Quota and alarms**
///
/// - [Quota] compares a group's counted size with its limit. Above it, the node first raises the
///   alarm `NOSPACE` through the log, and then refuses the request.
/// - Alarms are part of the replicated state, and are checked when a command is applied. So all
///   replicas refuse the same commands, and no replica decides by its own disk.
/// - Before a service refuses a request because of an alarm, it waits for a read barrier. So an
///   alarm that was disarmed at another node refuses nothing.
/// - The quota is checked only when a request arrives. So requests that several nodes accept at the
///   same time can exceed it.
@NullMarked
package io.quorate.services.space;

import org.jspecify.annotations.NullMarked;
