package io.quorate.store.etcd.commit;

import io.quorate.api.errors.Failure;
import io.quorate.base.Codec;
import io.quorate.base.InvariantException;
import io.quorate.base.MalformedException;
import io.quorate.base.WireReader;
import io.quorate.base.WireWriter;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.request.Outcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a group has recorded about an [Attempt]. It is the answer to a vote, a poll and an end.
public sealed interface Verdict {
  /// The group holds the prepare.
  ///
  /// @param position the log position of the vote
  /// @param leastRevision the group's revision is at least this once it has applied the writes
  record Yes(long position, long leastRevision) implements Verdict {}

  /// The group will never hold a prepare of the attempt again. Either the attempt cannot commit, or
  /// all groups have applied it and this group has forgotten that.
  record No(Failure why) implements Verdict {}

  /// The attempt has committed.
  ///
  /// @param votes the positions of the votes in all groups
  /// @param hasChangedKeys whether the command that got this answer has changed keys
  record Applied(List<PreparedGroup> votes, boolean hasChangedKeys) implements Verdict {}

  Codec<Verdict> CODEC = Codec.of(Verdict::write, Verdict::read);

  /// Returns the verdict in the outcome of a command; null if there is none. A failure is never a
  /// [No], because it leaves no record, and another copy of the command may have got a yes.
  static @Nullable Verdict of(Outcome outcome) {
    try {
      return outcome instanceof Outcome.Done(_, var body, _) && !body.isEmpty()
          ? CODEC.decode(body)
          : null;
    } catch (MalformedException e) {
      throw new InvariantException("a group has sent an unreadable vote: " + e.getMessage());
    }
  }

  private static void write(Verdict verdict, WireWriter out) {
    switch (verdict) {
      case Yes(long position, long leastRevision) -> {
        out.u8(1);
        out.varint(position);
        out.varint(leastRevision);
      }
      case No(var why) -> {
        out.u8(2);
        out.string(why.name());
      }
      case Applied(var votes, boolean hasChangedKeys) -> {
        out.u8(3);
        PreparedGroup.LIST_CODEC.write(votes, out);
        out.bool(hasChangedKeys);
      }
    }
  }

  private static Verdict read(WireReader in) throws MalformedException {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> new Yes(in.count(), in.count());
      case 2 -> new No(Outcome.Failed.named(in.string()).failure());
      case 3 -> new Applied(PreparedGroup.LIST_CODEC.read(in), in.bool());
      default -> throw new MalformedException("unknown kind of verdict: " + kind);
    };
  }
}
