/// Runs a copy of a user's state machine. A group is the machine's log, as in Tango and Delos.
///
/// | key below `quorate/machine/` | content |
/// | --- | --- |
/// | `log` | Its history is the log. Each version is a [Bundle] of commands |
/// | `head` | The [Head]: the machine's type, its latest snapshot, and what must not be compacted |
/// | `snapshot/…` | The chunks of that snapshot, and of attempts at a later one |
/// | `copies/…` | A [CopyEntry] for each running copy, on a lease |
/// | `position` | The latest [PositionReport], only for operators |
///
/// [Copy] follows the log and passes it to the [Runner], which alone calls the user's code. The
/// [Outbox] writes bundles, and [Reads] waits until the copy is recent enough.
@NullMarked
package io.quorate.client.core.machine;

import org.jspecify.annotations.NullMarked;
