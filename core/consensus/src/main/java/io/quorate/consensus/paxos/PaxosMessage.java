package io.quorate.consensus.paxos;

import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.consensus.Entry;
import io.quorate.consensus.Message;
import io.quorate.consensus.ReadId;
import java.util.ArrayList;
import java.util.List;

/// The messages of Multi-Paxos. Promises (1b) and acceptances (2b) must wait for the disk. All
/// other messages are notices, which need not wait.
public sealed interface PaxosMessage extends Message {
  /// Messages that a proposer sends after its phase 1 is complete.
  sealed interface OfLeader extends PaxosMessage {
    Ballot ballot();
  }

  // The messages of the pre-vote, which a member holds before it starts phase 1.

  /// The pre-vote request: asks whether the receiver, like the sender, hears no leader.
  ///
  /// @param promised the highest ballot that the sender has promised
  /// @param attempt the number of the sender's attempt, which the answer echoes
  record AskSilent(Ballot promised, long attempt) implements PaxosMessage, Notice {}

  record SilentAnswer(Ballot promised, long attempt, boolean silent)
      implements PaxosMessage, Notice {}

  // The messages of phase 1 ("Paxos Made Simple" 2.2, 3).

  /// The prepare request (phase 1a) for all slots from `from` on.
  ///
  /// @param transfer whether the leader is transferring leadership to the sender, so that the
  ///   leader's followers may promise
  record Prepare(Ballot ballot, long from, boolean transfer) implements PaxosMessage, Notice {}

  /// The promise (phase 1b): the sender will accept nothing below the ballot. It reports the slots
  /// from `from` up to `next`, exclusive. Unless `next` is [#END], the proposer asks for the rest
  /// from there.
  ///
  /// @param compactedUpTo all slots up to this one are decided, and are not in memory any more.
  ///   Nothing may be proposed for them (P8)
  /// @param proposals accepted or chosen values, in ascending order of their slots
  record Promise(Ballot ballot, long from, long compactedUpTo, List<Proposal> proposals, long next)
      implements PaxosMessage {
    static final long END = Long.MAX_VALUE;
  }

  /// Rejects a ballot, because a higher one is promised.
  record Outdated(Ballot promised) implements PaxosMessage, Notice {}

  // The messages of phase 2.

  /// The accept request (phase 2a) for any set of slots.
  ///
  /// @param round the number of the leader's latest ballot check (see [Check]), which the answer
  ///   echoes
  /// @param entries the proposed values, in ascending order of slots and possibly with gaps
  /// @param chosenUpTo see [Commit]
  record Accept(Ballot ballot, long round, List<Entry> entries, long chosenUpTo)
      implements OfLeader, Notice {}

  /// The answer to an accept request (phase 2b): the sender has accepted these slots durably under
  /// this ballot.
  ///
  /// @param decided the sender's decided index
  record Accepted(Ballot ballot, long round, List<Slots> slots, long decided)
      implements PaxosMessage {}

  /// The leader's announcement that all slots up to `upTo` are chosen. In each slot, the chosen
  /// value is the one accepted under this ballot (P6).
  record Commit(Ballot ballot, long upTo) implements OfLeader, Notice {}

  /// The ballot check, and the heartbeat of an idle leader: asks whether the receiver has promised
  /// a higher ballot.
  ///
  /// @param chosenUpTo see [Commit]
  record Check(Ballot ballot, long round, long chosenUpTo) implements OfLeader, Notice {}

  /// The answer to a [Check]: the sender had promised no higher ballot when the check arrived.
  ///
  /// @param decided the sender's decided index
  record Checked(Ballot ballot, long round, long decided) implements PaxosMessage, Notice {}

  /// Transfers leadership, by asking the receiver to start phase 1.
  record TakeOver(Ballot ballot) implements OfLeader, Notice {}

  // The messages with which a member learns chosen values that it lacks.

  /// Asks for the chosen values of these slots.
  record Learn(long from, long to) implements PaxosMessage, Notice {}

  /// Reports chosen values.
  ///
  /// @param entries at least one, without gaps
  record Learnt(List<Entry> entries) implements PaxosMessage, Notice {}

  /// The sender no longer holds the requested values in memory. The receiver must fetch decided
  /// entries up to `decided` or beyond.
  record Behind(long decided) implements PaxosMessage, Notice {}

  // The messages for reads that are answered without the leader.

  /// Asks for the highest slot that the receiver has accepted.
  record AskAccepted(ReadId read) implements PaxosMessage, Notice {}

  record HighestAccepted(ReadId read, long slot) implements PaxosMessage, Notice {}

  /// Asks the leader to propose values for all slots up to this one, because a read waits for them.
  record Fill(long upTo) implements PaxosMessage, Notice {}

  Codec<Message> CODEC =
      new Codec<>() {
        @Override
        public void write(Message message, WireWriter out) {
          switch ((PaxosMessage) message) {
            case AskSilent(var promised, long attempt) -> {
              head(out, 1, promised);
              out.varint(attempt);
            }
            case SilentAnswer(var promised, long attempt, boolean silent) -> {
              head(out, 2, promised);
              out.varint(attempt);
              out.bool(silent);
            }
            case Prepare(var ballot, long from, boolean transfer) -> {
              head(out, 3, ballot);
              out.varint(from);
              out.bool(transfer);
            }
            case Promise(var ballot, long from, long compactedUpTo, var proposals, long next) -> {
              head(out, 4, ballot);
              out.varint(from);
              out.varint(compactedUpTo);
              out.list(proposals, Proposal.CODEC::write);
              out.varint(next);
            }
            case Outdated(var promised) -> head(out, 5, promised);
            case Accept(var ballot, long round, var entries, long chosenUpTo) -> {
              head(out, 6, ballot);
              out.varint(round);
              Entry.LIST_CODEC.write(entries, out);
              out.varint(chosenUpTo);
            }
            case Accepted(var ballot, long round, var slots, long decided) -> {
              head(out, 7, ballot);
              out.varint(round);
              Slots.LIST_CODEC.write(slots, out);
              out.varint(decided);
            }
            case Commit(var ballot, long upTo) -> {
              head(out, 8, ballot);
              out.varint(upTo);
            }
            case Check(var ballot, long round, long chosenUpTo) -> {
              head(out, 9, ballot);
              out.varint(round);
              out.varint(chosenUpTo);
            }
            case Checked(var ballot, long round, long decided) -> {
              head(out, 10, ballot);
              out.varint(round);
              out.varint(decided);
            }
            case TakeOver(var ballot) -> head(out, 11, ballot);
            case Learn(long from, long to) -> {
              out.u8(12);
              out.varint(from);
              out.varint(to);
            }
            case Learnt(var entries) -> {
              out.u8(13);
              Entry.LIST_CODEC.write(entries, out);
            }
            case Behind(long decided) -> {
              out.u8(14);
              out.varint(decided);
            }
            case AskAccepted(var read) -> {
              out.u8(15);
              writeRead(read, out);
            }
            case HighestAccepted(var read, long slot) -> {
              out.u8(16);
              writeRead(read, out);
              out.varint(slot);
            }
            case Fill(long upTo) -> {
              out.u8(17);
              out.varint(upTo);
            }
          }
        }

        private static void head(WireWriter out, int kind, Ballot ballot) {
          out.u8(kind);
          Ballot.CODEC.write(ballot, out);
        }

        private static void writeRead(ReadId read, WireWriter out) {
          out.varint(read.incarnation());
          out.varint(read.number());
        }

        private static ReadId readRead(WireReader in) throws MalformedException {
          return new ReadId(in.count(), in.count());
        }

        @Override
        public Message read(WireReader in) throws MalformedException {
          int kind = in.u8();
          return switch (kind) {
            case 1 -> new AskSilent(Ballot.readPromised(in), in.count());
            case 2 -> new SilentAnswer(Ballot.readPromised(in), in.count(), in.bool());
            case 3 -> new Prepare(Ballot.readBid(in), in.count(), in.bool());
            case 4 -> readPromise(in);
            case 5 -> new Outdated(Ballot.readPromised(in));
            case 6 -> new Accept(Ballot.readBid(in), in.count(), readEntries(in), in.count());
            case 7 ->
                new Accepted(Ballot.readBid(in), in.count(), Slots.LIST_CODEC.read(in), in.count());
            case 8 -> new Commit(Ballot.readBid(in), in.count());
            case 9 -> new Check(Ballot.readBid(in), in.count(), in.count());
            case 10 -> new Checked(Ballot.readBid(in), in.count(), in.count());
            case 11 -> new TakeOver(Ballot.readBid(in));
            case 12 -> new Learn(in.count(), in.count());
            case 13 -> readLearnt(in);
            case 14 -> new Behind(in.count());
            case 15 -> new AskAccepted(readRead(in));
            case 16 -> new HighestAccepted(readRead(in), in.count());
            case 17 -> new Fill(in.count());
            default -> throw new MalformedException("unknown kind of Paxos message: " + kind);
          };
        }

        private static Promise readPromise(WireReader in) throws MalformedException {
          var ballot = Ballot.readBid(in);
          long from = in.count();
          long compactedUpTo = in.count();
          int count = in.size(4);
          var proposals = new ArrayList<Proposal>(count);
          long end = Math.max(from - 1, compactedUpTo);
          for (int i = 0; i < count; i++) {
            var proposal = Proposal.CODEC.read(in);
            requireSlot(proposal.entry(), end);
            if (ballot.isBelow(proposal.ballot()) && !proposal.isChosen()) {
              throw new MalformedException(
                  "a promise of ballot "
                      + ballot
                      + " reports the higher ballot "
                      + proposal.ballot());
            }
            end = proposal.entry().index();
            proposals.add(proposal);
          }
          long next = in.count();
          if (next <= end) {
            throw new MalformedException("slot " + next + " cannot be next after " + end);
          }
          return new Promise(ballot, from, compactedUpTo, List.copyOf(proposals), next);
        }

        private static Learnt readLearnt(WireReader in) throws MalformedException {
          var entries = readEntries(in);
          if (entries.isEmpty()
              || entries.getLast().index() - entries.getFirst().index() != entries.size() - 1) {
            throw new MalformedException("gap between chosen entries");
          }
          return new Learnt(entries);
        }
      };

  /// Reads a list of entries, and checks that their slots ascend and that their term is 0. The
  /// slots may have gaps.
  static List<Entry> readEntries(WireReader in) throws MalformedException {
    var entries = Entry.LIST_CODEC.read(in);
    long end = 0;
    for (var entry : entries) {
      requireSlot(entry, end);
      end = entry.index();
    }
    return entries;
  }

  private static void requireSlot(Entry entry, long end) throws MalformedException {
    if (entry.index() <= end || entry.index() == Long.MAX_VALUE || entry.term() != 0) {
      throw new MalformedException("entry " + entry.point() + " cannot follow slot " + end);
    }
  }
}
