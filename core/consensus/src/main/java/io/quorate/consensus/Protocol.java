package io.quorate.consensus;

import io.quorate.base.Codec;
import java.util.List;

/// A consensus protocol: creates state machines, and encodes their messages and records.
public interface Protocol {
  /// The name that users choose and eras store: `raft`, `paxos` or `zab`.
  String name();

  /// Describes a term with the protocol's own word for it, such as `term 7`.
  default String describeTerm(long term) {
    return "term " + writeTerm(term);
  }

  /// Formats a term in the protocol's notation, without the word for it, such as `7`.
  default String writeTerm(long term) {
    return Long.toString(term);
  }

  /// Whether the option [Era.Options#leaderlessReads] has an effect.
  default boolean supportsLeaderlessReads() {
    return false;
  }

  /// Rejects an era whose options the protocol does not support.
  ///
  /// @throws IllegalArgumentException with a message that says why, and what to choose instead
  void requirePossible(Era era);

  /// Rejects an era that must not begin. This check may be stricter than the one for existing eras:
  /// an era that an earlier version allowed can still be entered and restored if it is
  /// [possible][#requirePossible].
  ///
  /// @throws IllegalArgumentException with a message that says why, and what to choose instead
  default void requireMayBegin(Era era) {
    requirePossible(era);
  }

  /// Creates the state machine of a member that joins the era at its base. If the era names that
  /// member as its first leader, the member may lead at once.
  Consensus enter(Era era, Self self);

  /// Restores the state machine of a member after a restart or a catch-up. The member does not lead
  /// at first.
  ///
  /// @param decided the last entry that the replica holds as decided
  /// @param records the records since the last checkpoint, in order, or any prefix of them
  Consensus restore(Era era, Self self, Point decided, List<JournalRecord> records);

  Codec<Message> messages();

  Codec<JournalRecord> records();
}
