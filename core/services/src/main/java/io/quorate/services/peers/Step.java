package io.quorate.services.peers;

import io.quorate.base.Bytes;
import io.quorate.base.Codec;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.commit.Attempt;
import io.quorate.store.etcd.notice.Notice;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.SeenRange;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import java.util.List;

/// One step of a transaction across groups, in one group. A node with a replica of that group
/// executes the step. Each step may be executed any number of times.
public sealed interface Step {
  /// Proposes an encoded command in the participating group.
  record Propose(Bytes command) implements Step {}

  /// Proposes a command in the participating group, and repeats it until it meets no lock of a
  /// transaction.
  record ProposeUnlocked(Bytes command) implements Step {}

  /// Proposes a command again and again until it meets no lock, but only while the transaction
  /// still holds the keys that it has reserved.
  record ProposeReserved(TransactionId id, Bytes command) implements Step {}

  /// Waits until the group's present pauses, and the claims that other requests now have on the
  /// given keys, have ended.
  record AwaitClaims(Footprint keys) implements Step {}

  /// Like [AwaitClaims], but then also waits a short time for the locks on the keys of a part, and
  /// for an earlier attempt of the transaction.
  record AwaitLocks(TransactionId id, TransactionPart part) implements Step {}

  /// Asks one replica for its verdict on an attempt, without a quorum. The answer is empty if it
  /// has none.
  record RecallVote(Attempt attempt) implements Step {}

  /// Confirms, after a read barrier, that none of the keys that the transaction has read has
  /// changed or is locked.
  record Confirm(List<SeenRange> reads) implements Step {}

  /// Asks for a key of a transaction's part that is locked by another transaction, or has changed
  /// since it was read. The answer is that key; empty if none was found.
  record Explain(TransactionId id, TransactionPart part) implements Step {}

  /// Has the coordinator settle a transaction, that is, record an abort unless it has already
  /// decided. Once the transaction is decided, the answer is the log position of the prepare that
  /// the given participant has to commit; 0 for none.
  record Settle(TransactionId id, long acknowledged, int participant) implements Step {}

  /// Asks a participant, after a read barrier, which of the given prepares it still holds. The
  /// answer has one byte for each prepare: 1 if it is still held.
  record FindHeld(List<Decided> prepares) implements Step {}

  /// Asks one replica of a coordinator for a decision, without a quorum. The answer is like that to
  /// [Settle], but 0 only means that this replica knows no decision.
  record Recall(TransactionId id, int participant) implements Step {}

  /// Asks one replica for all its decisions to commit, without a quorum.
  record RecallAll() implements Step {}

  /// Asks for the open transactions of a group, after a barrier if the group has a leader.
  record ListOpen() implements Step {}

  /// A prepare of a transaction that has committed.
  ///
  /// @param isOverdue whether the participant should commit the prepare now, if it still holds it
  record Decided(TransactionId id, long position, boolean isOverdue) {}

  /// A group's answer to the inspection of a transaction.
  ///
  /// @param since the log index that the replica has applied; 0 if its feature level has no votes
  record Inspected(Holds holds, long since) {
    public boolean canVote() {
      return since > 0;
    }
  }

  /// What a transaction holds in a group. The names are sent between nodes.
  enum Holds {
    NOTHING,
    /// The transaction holds no locks in the group, and the group is paused, or requests that wait
    /// for locks have claimed some of its keys. A group that votes also reports locks in this way.
    NOTHING_BESIDE_CLAIMS,
    SOME_LOCKS,
    /// The transaction has reserved all keys that it uses in this group.
    RESERVATION,
    /// The group has voted yes on an attempt that has not ended.
    EARLIER_ATTEMPT;

    public boolean hasLocks() {
      return this != NOTHING && this != NOTHING_BESIDE_CLAIMS;
    }
  }

  Codec<Step> CODEC = Codec.of(Step::write, Step::read);

  private static void write(Step step, WireWriter out) {
    switch (step) {
      case Propose(var command) -> {
        out.u8(1);
        out.bytes(command);
      }
      case ProposeUnlocked(var command) -> {
        out.u8(2);
        out.bytes(command);
      }
      case ProposeReserved(var id, var command) -> {
        out.u8(3);
        TransactionId.CODEC.write(id, out);
        out.bytes(command);
      }

      case AwaitClaims(var keys) -> {
        out.u8(4);
        Notice.CODEC.write(new Notice.Claim(keys), out);
      }
      case Confirm(var reads) -> {
        out.u8(5);
        out.list(reads, SeenRange.CODEC::write);
      }
      case Settle(var id, long acknowledged, int participant) -> {
        out.u8(6);
        TransactionId.CODEC.write(id, out);
        out.u64(acknowledged);
        out.u32(participant);
      }
      case FindHeld(var prepares) -> {
        out.u8(7);
        out.list(prepares, Step::write);
      }
      case Explain(var id, var part) -> {
        out.u8(11);
        TransactionId.CODEC.write(id, out);
        TransactionPart.CODEC.write(part, out);
      }
      case AwaitLocks(var id, var part) -> {
        out.u8(12);
        TransactionId.CODEC.write(id, out);
        TransactionPart.CODEC.write(part, out);
      }
      case RecallVote(var attempt) -> {
        out.u8(13);
        Attempt.CODEC.write(attempt, out);
      }
      case ListOpen _ -> out.u8(9);
      case RecallAll _ -> out.u8(10);
      case Recall(var id, int participant) -> {
        out.u8(8);
        TransactionId.CODEC.write(id, out);
        out.u32(participant);
      }
    }
  }

  private static void write(Decided prepare, WireWriter out) {
    TransactionId.CODEC.write(prepare.id, out);
    out.u64(prepare.position);
    out.bool(prepare.isOverdue);
  }

  private static Step read(WireReader in) throws MalformedException {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> new Propose(in.bytes());
      case 2 -> new ProposeUnlocked(in.bytes());
      case 3 -> new ProposeReserved(TransactionId.CODEC.read(in), in.bytes());

      case 4 -> {
        if (Notice.CODEC.read(in) instanceof Notice.Claim(var keys)) {
          yield new AwaitClaims(keys);
        }
        throw new MalformedException("a step waits for a notice that is not a claim");
      }
      case 5 -> new Confirm(in.list(4, SeenRange.CODEC::read));
      case 6 -> new Settle(TransactionId.CODEC.read(in), in.u64(), in.u32());
      case 7 -> new FindHeld(in.list(Long.BYTES, Step::readDecided));
      case 8 -> new Recall(TransactionId.CODEC.read(in), in.u32());
      case 9 -> new ListOpen();
      case 10 -> new RecallAll();
      case 11 -> new Explain(TransactionId.CODEC.read(in), TransactionPart.CODEC.read(in));
      case 12 -> new AwaitLocks(TransactionId.CODEC.read(in), TransactionPart.CODEC.read(in));
      case 13 -> new RecallVote(Attempt.CODEC.read(in));
      default -> throw new MalformedException("unknown step of a transaction: " + kind);
    };
  }

  private static Decided readDecided(WireReader in) throws MalformedException {
    return new Decided(TransactionId.CODEC.read(in), in.u64(), in.bool());
  }
}
