package io.quorate.consensus.zab;

import io.quorate.base.Codec;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Message;
import io.quorate.consensus.Point;
import io.quorate.consensus.ReplicaId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The messages of Zab, with the names of the paper (DSN 2011, section IV). Acknowledgements must
/// wait for the disk. All other messages are notices, which need not wait.
public sealed interface ZabMessage extends Message {

  /// A notification of fast leader election (Medeiros, section 4.2).
  ///
  /// @param round the sender's round, or the round in which it found its leader
  /// @param currentEpoch with `last`, shows how recent the sender's history is
  /// @param preferred the target of a leadership transfer, if any
  /// @param reaches whether the sender has heard enough voters in this round to be elected
  /// @param vote the candidate that the sender votes for, or the leader that it follows, if any
  record Notification(
      State state,
      long round,
      long currentEpoch,
      Point last,
      @Nullable ReplicaId preferred,
      boolean reaches,
      @Nullable ReplicaId vote)
      implements ZabMessage, Notice {}

  enum State {
    LOOKING,
    FOLLOWING,
    LEADING
  }

  // The messages that a follower sends to its leader.

  /// CEPOCH: the sender follows the receiver on this link.
  record CEpoch(Link link, long acceptedEpoch) implements ZabMessage, Notice {}

  /// ACK-E: the sender has durably accepted the epoch, and reports its history.
  ///
  /// @param promises whether the epoch was accepted for this leader. Otherwise the answer does not
  ///   count towards a quorum, and only serves synchronization
  /// @param ends see [Histories#ends]; never empty
  record AckEpoch(Link link, long epoch, boolean promises, long currentEpoch, List<Point> ends)
      implements ZabMessage {}

  /// ACK-LD: the sender durably holds the leader's history, and has entered the epoch.
  record AckLeader(Link link, long epoch) implements ZabMessage {}

  /// ACK: the sender durably holds all proposals up to this index.
  record Ack(Link link, long epoch, long upTo) implements ZabMessage {}

  record Pong(Link link, long epoch, long round) implements ZabMessage, Notice {}

  /// A message of a leader on a link.
  ///
  /// @param number 1, 2, 3 … on this link, see [Link]
  record FromLeader(Link link, long epoch, long number, Said said) implements ZabMessage, Notice {}

  sealed interface Said {
    /// NEWEPOCH: the first message on a link.
    record NewEpoch() implements Said {}

    /// TRUNC: drop all entries after this point.
    record Trunc(Point to) implements Said {}

    /// DIFF: append these entries.
    record Diff(List<Entry> entries) implements Said {}

    /// Replaces the paper's SNAP: the follower lacks entries that the leader no longer holds in
    /// memory. It must fetch decided entries up to `committed` or beyond, and open another link.
    record Behind(long committed) implements Said {}

    /// NEWLEADER: the follower now has the leader's history.
    record NewLeader() implements Said {}

    /// COMMIT-LD: the epoch is established, and everything up to this index is committed.
    record CommitLeader(long committed) implements Said {}

    /// PROPOSE: append these new entries of the leader's epoch.
    ///
    /// @param committed see [Commit]
    record Propose(List<Entry> entries, long committed) implements Said {}

    /// COMMIT: everything up to this index is committed.
    record Commit(long upTo) implements Said {}

    /// A heartbeat that also confirms reads.
    ///
    /// @param round the number of the leader's latest round for confirming reads, which the answer
    ///   echoes
    /// @param repeat whether the follower must repeat its last acknowledgement, which may be lost
    record Ping(long round, boolean repeat) implements Said {}
  }

  Codec<Message> CODEC = new ZabCodec();
}
