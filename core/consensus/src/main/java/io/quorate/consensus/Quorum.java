package io.quorate.consensus;

import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/// The quorums of an era. All counting of votes, acknowledgements and read confirmations happens
/// here.
public final class Quorum {
  private final List<ReplicaId> voters;
  private final int electing;
  private final int deciding;

  private Quorum(List<ReplicaId> voters, int electing, int deciding) {
    this.voters = voters;
    this.electing = electing;
    this.deciding = deciding;
  }

  /// Returns the quorums of an era.
  ///
  /// @throws IllegalArgumentException if an electing and a deciding quorum might not overlap
  public static Quorum of(Era era) {
    int voters = era.voters().size();
    int majority = voters / 2 + 1;
    int electing = era.options().electing() == 0 ? majority : era.options().electing();
    int deciding = era.options().deciding() == 0 ? majority : era.options().deciding();
    if (electing < 1 || deciding < 1 || electing > voters || deciding > voters) {
      throw new IllegalArgumentException(
          "electing quorum %s and deciding quorum %s: both must be from 1 to %s, the number of voters"
              .formatted(electing, deciding, voters));
    }
    if (electing + deciding <= voters) {
      throw new IllegalArgumentException(
          "electing quorum %s and deciding quorum %s of %s voters: they must overlap, so together they must be at least %s"
              .formatted(electing, deciding, voters, voters + 1));
    }
    return new Quorum(era.voters(), electing, deciding);
  }

  /// Returns the quorums of an era whose protocol allows one leader per term.
  ///
  /// Each voter votes once per term, so two electing quorums must overlap, or a term could have two
  /// leaders. An era that an earlier version has stored may name a smaller electing quorum. That
  /// quorum is raised to a majority here.
  public static Quorum ofElectedTerms(Era era) {
    var chosen = of(era);
    int majority = chosen.voters.size() / 2 + 1;
    return new Quorum(chosen.voters, Math.max(chosen.electing, majority), chosen.deciding);
  }

  /// Rejects an era in which two electing quorums might not overlap.
  ///
  /// @param protocol the protocol's name, for the message
  /// @param term the protocol's word for a term
  /// @throws IllegalArgumentException with a message that names a valid choice
  public static void requireElectionsMeet(Era era, String protocol, String term) {
    int voters = era.voters().size();
    int majority = voters / 2 + 1;
    if (of(era).electing < majority) {
      throw new IllegalArgumentException(
          "electing quorum %s of %s voters: %s could have two leaders in one %s, so the quorum must be at least %s"
              .formatted(era.options().electing(), voters, protocol, term, majority));
    }
  }

  /// Whether these votes elect a leader.
  public boolean elects(Predicate<ReplicaId> granted) {
    return count(granted) >= electing;
  }

  /// Whether an entry is decided if these voters hold it durably.
  public boolean decides(Predicate<ReplicaId> holds) {
    return count(holds) >= deciding;
  }

  /// Whether these voters can both elect a leader and decide entries.
  public boolean suffices(Predicate<ReplicaId> isUp) {
    return elects(isUp) && decides(isUp);
  }

  /// Whether these voters confirm a read: they still followed the leader after the read began, so
  /// no later leader can have decided anything before it.
  ///
  /// A later leader needs the votes of an electing quorum, and those voters no longer follow this
  /// leader. So the voters that confirm the read must overlap every electing quorum.
  public boolean confirmsRead(Predicate<ReplicaId> followed) {
    return count(followed) > voters.size() - electing;
  }

  /// Returns the greatest value that a deciding quorum of voters has reached. Applied to match
  /// indexes, this gives the decided index. Applied to the times of last contact, it gives the time
  /// at which the leader last reached a quorum.
  public long decidedUpTo(ToLongFunction<ReplicaId> reached) {
    var values = new long[voters.size()];
    for (int i = 0; i < values.length; i++) {
      // The values are sorted by insertion sort, because there are few voters and this method runs
      // for each acknowledgement.
      long value = reached.applyAsLong(voters.get(i));
      int at = i;
      while (at > 0 && values[at - 1] < value) {
        values[at] = values[at - 1];
        at--;
      }
      values[at] = value;
    }
    return values[deciding - 1];
  }

  private int count(Predicate<ReplicaId> property) {
    int count = 0;
    for (var voter : voters) {
      count += property.test(voter) ? 1 : 0;
    }
    return count;
  }

  @Override
  public String toString() {
    return "elect with " + electing + ", decide with " + deciding + " of " + voters.size();
  }
}
