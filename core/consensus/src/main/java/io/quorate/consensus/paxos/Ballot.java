package io.quorate.consensus.paxos;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;

/// A proposal number ("Paxos Made Simple" 2.2). Ballots are totally ordered, and no two proposers
/// use the same one.
///
/// Each bid (an attempt to become the leader) uses a higher round, which is made durable first, so
/// a proposer never repeats a ballot. The place among the voters tells proposers apart.
///
/// @param place the proposer's place among the era's voters, from 1; 0 for none
public record Ballot(long round, int place) implements Comparable<Ballot> {
  private static final int PLACE_BITS = 10;
  private static final int PLACES = 1 << PLACE_BITS;

  /// Lower than any proposer's ballot.
  public static final Ballot NONE = of(0);

  /// Higher than any proposer's ballot. A value that is known to be chosen is stored with this
  /// ballot, because no other value can be accepted in its slot.
  public static final Ballot CHOSEN = of(Long.MAX_VALUE);

  /// Encodes any ballot.
  static final Codec<Ballot> CODEC =
      Codec.of((ballot, out) -> out.varint(ballot.number()), in -> of(in.count()));

  /// Returns the ballot with this [#number()].
  public static Ballot of(long number) {
    return new Ballot(number >>> PLACE_BITS, (int) (number & (PLACES - 1)));
  }

  /// Returns the lowest ballot of a place with at least this number, for the beginning of an era.
  public static Ballot atLeast(long number, int place) {
    var same = new Ballot(number >>> PLACE_BITS, place);
    return same.number() >= number ? same : new Ballot(same.round + 1, place);
  }

  /// Reads a ballot that an acceptor may have promised.
  static Ballot readPromised(WireReader in) throws MalformedException {
    var ballot = CODEC.read(in);
    if (ballot.round >= CHOSEN.round - 1) {
      throw new MalformedException("ballot out of range: " + ballot);
    }
    return ballot;
  }

  /// Reads a ballot that a proposer may have used.
  static Ballot readBid(WireReader in) throws MalformedException {
    var ballot = readPromised(in);
    if (ballot.place == 0) {
      throw new MalformedException("ballot without a proposer: " + ballot);
    }
    return ballot;
  }

  /// Returns the next higher ballot of a place.
  Ballot next(int ofPlace) {
    require(round < CHOSEN.round - 1, "no ballot is left after %s", this);
    return new Ballot(round + 1, ofPlace);
  }

  /// The ballot as a number with the same order: the term of the ballot's leadership.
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
