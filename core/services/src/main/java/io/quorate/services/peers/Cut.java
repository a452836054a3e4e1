package io.quorate.services.peers;

/// The messages by which a backup or a read version examines one group. Their names are sent
/// between nodes.
public final class Cut {
  public enum Step {
    /// Asks the replica only to report its state.
    LOOK,
    /// Asks the replica to report its state after a read barrier.
    BARRIER,
    /// Asks the replica to take a snapshot, unless it already holds one and has not changed since
    /// it took that one.
    TAKE,
    /// Asks the replica to send its snapshot instead of a report of its state. No further step of
    /// the backup follows for this group.
    SEND
  }

  public enum State {
    /// The replica has not changed since its snapshot, and has no prepared writes.
    CONFIRMED,
    /// The replica has no prepared writes, but it has changed since it took its snapshot, or has
    /// taken none.
    CHANGED,
    PREPARED,
    /// The replica's read barrier has failed.
    LEADERLESS,
    /// The replica has stopped, or its node does not answer. This group's part of the backup is
    /// useless from now on.
    LOST
  }

  public record Request(int group, Step step) {}

  /// A replica's answer to a [Step]: its state and its revision after that step.
  public record Report(State state, long revision) {
    public static final Report LOST = new Report(State.LOST, 0);
  }

  private Cut() {}
}
