package io.quorate.consensus;

/// An input of a protocol's state machine. Messages may be reordered, repeated, delayed or lost.
public sealed interface Input {
  /// A message from a member of the same era. A member's message to itself arrives once it is
  /// durable.
  record Received(ReplicaId from, Message message) implements Input {}

  /// Proposes a payload for one entry.
  record Propose(Payload payload) implements Input {}

  /// Asks for a read index. The answer is exactly one `readReady` or `readLost`.
  record ReadBarrier(ReadId id) implements Input {}

  /// Tells the protocol that the replica has caught up without it: the replica holds all entries up
  /// to this point, and they are decided and durable.
  record CaughtUp(Point decided) implements Input {}

  /// Tells a follower that it may decide up to `upTo`, because it has counted the acknowledgements
  /// itself. The leader of `term` has [marked][Consensus#mark] that entry, and a deciding quorum
  /// has durably [held][Standing#held] the leader's log up to it.
  record Counted(long term, long upTo) implements Input {}

  /// Transfers leadership if this member leads.
  record Transfer(ReplicaId to) implements Input {}

  /// Tells the protocol that another member of the era wants a notice of each decision at once, up
  /// to the index `upTo`. This is only a hint, and is valid only for the present leadership.
  record Awaits(ReplicaId member, long upTo) implements Input {}

  /// Tells the protocol that the network layer suspects a peer of having failed, or no longer does.
  /// This is only a hint.
  record Suspect(ReplicaId peer, Suspicion now) implements Input {}

  /// Reports whether this replica is *impaired*: its disk or storage engine does not respond, so
  /// another member should lead.
  ///
  /// An impaired member does not start elections. An impaired leader transfers leadership at once
  /// to a voter that it still hears. It steps down if there is none, or if that voter has not taken
  /// over within an election timeout. None of this waits for the member's own disk. A group's only
  /// voter never gets this input.
  record Impaired(boolean now) implements Input {}

  enum Suspicion {
    /// The connection to the peer has broken.
    BROKEN,
    /// The peer's address refuses connections.
    REFUSED,
    /// The peer's host acknowledges nothing, although the connection is open.
    SILENT,
    /// The suspicion is withdrawn, because the peer answers again.
    WITHDRAWN
  }
}
