package io.quorate.replica;

import io.quorate.journal.Journal;
import io.quorate.replica.catchup.ImageLimits;
import io.quorate.replica.ports.Liveness;
import io.quorate.replica.ports.Outbox;
import io.quorate.replica.ports.Proximity;
import io.quorate.replica.ports.SharedBudget;
import io.quorate.replica.ports.Worker;
import java.util.function.LongSupplier;

/// The environment of a replica.
///
/// @param storage the worker that makes state machines durable, and fills them from images
/// @param reader the worker that reads the journal and images
/// @param clock monotonic nanoseconds
/// @param memory what the replica may hold in memory
/// @param images the limits for images, which the replica shares with the others on the node
public record ReplicaPorts(
    Journal journal,
    Outbox outbox,
    Worker storage,
    Worker reader,
    LongSupplier clock,
    Liveness liveness,
    Proximity proximity,
    Memory memory,
    ImageLimits images) {
  /// The memory of a replica for entries, in bytes.
  ///
  /// @param undecided undecided entries; if there is no room, new batches are refused
  /// @param unapplied entries that wait to be applied; later ones are read back from the journal
  /// @param early messages of an era that the replica has not entered yet
  /// @param window the present limit for decided entries, which are kept for replicas that lag a
  ///   little
  public record Memory(
      SharedBudget.Part undecided,
      SharedBudget.Part unapplied,
      SharedBudget.Part early,
      LongSupplier window) {}
}
