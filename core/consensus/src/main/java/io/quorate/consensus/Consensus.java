package io.quorate.consensus;

import java.util.List;

/// The state machine of a consensus protocol: one replica's member of one group in one era.
///
/// Not thread-safe. A step throws only if an invariant is broken; then the node must stop, see
/// [io.quorate.base.InvariantException].
public interface Consensus {
  /// Handles all inputs in order, and only then the expired timers. So messages that arrived during
  /// a pause of the process count before a timeout can fire. An empty list is a tick.
  ///
  /// @param now monotonic time in nanoseconds, read after the last input arrived. It never
  ///   decreases, and it is neither stored in an entry nor sent
  void step(long now, List<Input> inputs, Effects out);

  /// Returns the time at which [#step] must be called next if no input arrives, or `Long.MAX_VALUE`
  /// if no timer is pending.
  long nextDeadline();

  /// Returns the state that [Protocol#restore] needs in addition to the decided prefix of the log,
  /// as records that can be journaled again.
  List<JournalRecord> checkpoint();

  /// The size of the undecided entries in memory.
  long undecidedBytes();

  /// Changes how many bytes of decided entries stay in memory, see [Self.Limits#windowBytes()].
  void limitWindow(long bytes);

  Status status();

  Standing standing();

  /// Called on the leader to *mark* an entry, which lets the entry's origin (the replica that has
  /// proposed it) [count][Input.Counted] the entry's acknowledgements itself. The origin may then
  /// learn of the decision before the leader does, so each later read index of this term must be at
  /// least `index`.
  void mark(long index);
}
