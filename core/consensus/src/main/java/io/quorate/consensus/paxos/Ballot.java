package io.quorate.consensus.paxos;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;

/// A proposal number ("Paxos Made Simple" 2.2). Ballots are totally ordered, and no two proposers
/// use the same one.
///
/// Each bid (an attempt to become the leader) uses a higher round, which is made durable first, so
/// a proposer never repeats a ballot. Ballots of the same round differ by the proposer's position
/// in the list of voters.
///
/// @param place the proposer's place among the era's voters, from 1; 0 for none
public record Ballot(long round, int place) implements Comparable<Ballot> {
  private static final int PLACE_BITS = 10;
  private static final int PLACES = 1 << PLACE_BITS;

  /// A ballot that is lower than any proposer's ballot.
  public static final Ballot NONE = of(0);

  /// A ballot that is higher than any proposer's ballot. A value that is known to be chosen is
  /// stored with this ballot, because no other value can be accepted in its slot.
  public static final Ballot CHOSEN = of(Long.MAX_VALUE);

  /// The codec of a ballot. It accepts any ballot, without a range check.
  static final Codec<Ballot> CODEC =
      Codec.of((ballot, out) -> out.varint(ballot.number()), in -> of(in.count()));

  /// Returns the ballot with this [#number()].
  public static Ballot of(long number) {
    return new Ballot(number >>> PLACE_BITS, (int) (number & (PLACES - 1)));
  }

  /// Returns the lowest ballot of the proposer at `place` whose number is at least `number`. An era
  /// begins with such a ballot.
  public static Ballot atLeast(long number, int place) {
    var same = new Ballot(number >>> PLACE_BITS, place);
    return same.number() >= number ? same : new Ballot(same.round + 1, place);
  }

  /// Reads a ballot, and rejects it if it is too high for an acceptor to have promised it.
  static Ballot readPromised(WireReader in) throws MalformedException {
    var ballot = CODEC.read(in);
    if (ballot.round >= CHOSEN.round - 1) {
      throw new MalformedException("ballot out of range: " + ballot);
    }
    return ballot;
  }

  /// Reads a ballot, and rejects it if no proposer could have used it.
  static Ballot readBid(WireReader in) throws MalformedException {
    var ballot = readPromised(in);
    if (ballot.place == 0) {
      throw new MalformedException("ballot without a proposer: " + ballot);
    }
    return ballot;
  }

  /// Returns the ballot of the next round for the proposer at the given place among the voters.
  Ballot next(int ofPlace) {
    require(round < CHOSEN.round - 1, "no ballot is left after %s", this);
    return new Ballot(round + 1, ofPlace);
  }

  /// Returns the ballot as a single number that preserves the order of ballots. This number serves
  /// as the term of the ballot's leader.
  public long number() {
    return (round << PLACE_BITS) | place;
  }

  public boolean isBelow(Ballot other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(Ballot other) {
    return Long.compare(number(), other.number());
  }

  @Override
  public String toString() {
    return equals(CHOSEN) ? "chosen" : round + "." + place;
  }
}
