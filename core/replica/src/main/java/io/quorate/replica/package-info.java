/// One replica of one group: carries out what the consensus machine of its era asks for, applies
/// decided entries, and catches up.
///
/// [Replica] is the entry point, [ReplicaParts] connects its parts, and `StateMachine` is the port
/// to the replicated state. `ReplicaState` lists the states of a replica, and [Participation] holds
/// the present one. `EraConsensus` holds the consensus machine and its inputs, and
/// [ConsensusEffects] takes its outputs. `ReplicaLog` writes the replica's journal items, which
/// `JournalItems` defines.
///
/// **Durability**
///
/// - `DurabilityGate` holds a message back until the records that it depends on are durable. A
///   message that promises something waits for all earlier records. A `Notice` waits only for hard
///   state, that is, term and vote. The types ensure that a `Notice` contains no promise.
/// - `Applier` applies an entry when it is decided and durable in the replica's own journal. So the
///   state machine is never ahead of the journal. After a crash it continues from its last flush,
///   and the journal replays the rest.
/// - The state may be flushed between two commands of an entry, so an entry with many large
///   commands need not fit into memory. The position within the entry is stored with the state.
///   After a restart, the replica treats such an entry as decided, and continues after the applied
///   commands. Images are taken only between entries.
/// - The state is flushed after `--snapshot-bytes` of journal records, which bounds how much a
///   start replays.
///
/// **Eras**
///
/// - A decided stop-sign ends the era. [EraChange] drops the machine and its held messages, and
///   journals a checkpoint of the next era. The replica takes part in that era once the checkpoint
///   is durable. The journal is written in order, so the complete past is durable then, too.
/// - Entries after the stop-sign are void. Their origins propose them again under the same ids.
/// - `EraAnnouncer` tells replicas of earlier eras to catch up. Decided entries look the same under
///   every protocol, so any replica can serve them.
/// - A replica that an era adds starts from an image. One that an era removes keeps its state, and
///   serves others until its owner deletes it.
///
/// **Catching up**
///
/// A consensus machine keeps only the latest decided entries. If a replica needs older ones,
/// `CatchUp` fetches them from any member that has them, and `CatchUpSource` answers. If no member
/// has them, it fetches an image of the state in pieces. The image is written to a separate storage
/// engine, made durable and recorded in the journal. Only then does [ImageSwitch] replace the old
/// state. `ImageLimits` bounds the images of all groups of a node.
///
/// **Where each rule is decided**
///
/// | question | code |
/// | --- | --- |
/// | What keeps failing, and why? | `ports/Setbacks` records it, and `services/upkeep/SetbackReport` shows it. |
/// | Does a batch take effect? | `apply/BatchWindows`, for a running replica and for a recovery |
/// | Who may take how much of the reserve? | `ports/DiskRoom.Purpose` lists the grants, and `DiskSpace` keeps the account of deletes and markers. |
/// | Does a replica fit? | `ports/DiskSpace` knows the reserve, and `services/placement/Disks` the reports of all nodes. |
@NullMarked
package io.quorate.replica;

import org.jspecify.annotations.NullMarked;
