package io.quorate.consensus.paxos;

import io.quorate.base.Codec;
import io.quorate.consensus.Entry;

/// A value for a slot with the ballot that proposed it ("Paxos Made Simple" 2.2), or with
/// [Ballot#CHOSEN].
///
/// @param entry its index is the slot, its payload the value, and its term 0
public record Proposal(Ballot ballot, Entry entry) {
  static final Codec<Proposal> CODEC =
      Codec.of(
          (proposal, out) -> {
            Ballot.CODEC.write(proposal.ballot, out);
            Entry.CODEC.write(proposal.entry, out);
          },
          in -> new Proposal(Ballot.CODEC.read(in), Entry.CODEC.read(in)));

  public boolean isChosen() {
    return ballot.equals(Ballot.CHOSEN);
  }

  boolean hasValueOf(Entry other) {
    return entry.payload().equals(other.payload());
  }
}
