package io.quorate.consensus.paxos;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.consensus.Entry;
import io.quorate.consensus.JournalRecord;
import java.util.List;

/// The durable state of a member ("Paxos Made Simple" 2.5: an acceptor's promise, and what it
/// accepted).
///
/// A promise and the values accepted under it are separate records. A crash may leave the promise
/// without the values, which is safe.
public sealed interface PaxosRecord extends JournalRecord {
  /// A promise: the member will no longer accept anything below this ballot. A proposer records the
  /// ballots that it uses itself in the same way.
  record Promised(Ballot ballot) implements PaxosRecord {
    @Override
    public boolean holdsSends() {
      return true;
    }

    @Override
    public List<Entry> entries() {
      return List.of();
    }
  }

  /// Values accepted under a ballot that an earlier record promises.
  ///
  /// @param entries in ascending order, with gaps
  record Accepted(Ballot ballot, List<Entry> entries) implements PaxosRecord {
    @Override
    public boolean holdsSends() {
      return false;
    }
  }

  /// Chosen values that this member had not accepted.
  ///
  /// @param entries in ascending order, with gaps
  record Learnt(List<Entry> entries) implements PaxosRecord {
    @Override
    public boolean holdsSends() {
      return false;
    }
  }

  Codec<JournalRecord> CODEC =
      Codec.of(
          (record, out) -> {
            switch ((PaxosRecord) record) {
              case Promised(var ballot) -> {
                out.u8(1);
                Ballot.CODEC.write(ballot, out);
              }
              case Accepted(var ballot, var entries) -> {
                out.u8(2);
                Ballot.CODEC.write(ballot, out);
                Entry.LIST_CODEC.write(entries, out);
              }
              case Learnt(var entries) -> {
                out.u8(3);
                Entry.LIST_CODEC.write(entries, out);
              }
            }
          },
          in -> {
            int kind = in.u8();
            return switch (kind) {
              case 1 -> new Promised(Ballot.readPromised(in));
              case 2 -> new Accepted(Ballot.readBid(in), PaxosMessage.readEntries(in));
              case 3 -> new Learnt(PaxosMessage.readEntries(in));
              default -> throw new MalformedException("unknown kind of Paxos record: " + kind);
            };
          });
}
