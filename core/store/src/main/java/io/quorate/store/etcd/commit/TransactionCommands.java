package io.quorate.store.etcd.commit;

import io.quorate.base.Codec;
import io.quorate.store.etcd.command.Action;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.command.CommandType;
import io.quorate.store.etcd.command.Subject;
import io.quorate.store.etcd.commit.TransactionRecord.PreparedGroup;
import io.quorate.store.etcd.request.Footprint;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.request.TransactionPart;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.List;

/// The commands for transactions across groups, with their requests.
public final class TransactionCommands {
  /// The codec of a request to forget decisions. It lists the transactions whose decisions the
  /// group no longer needs, because all participants have committed them.
  public static final Codec<List<TransactionId>> FORGET_CODEC = TransactionId.CODEC.list(20);

  public static final Subject<Transactions> SUBJECT =
      new Subject<>(Transactions.class, Transactions::new);

  public static final CommandType PREPARE =
      SUBJECT
          .ofClients(21, "TxnPrepare", Prepare.CODEC::decode)
          .withKeys(Prepare.class)
          .answers(Transactions::prepare);
  public static final CommandType DECIDE =
      SUBJECT
          .ofClients(22, "TxnDecide", Decide.CODEC::decode)
          .withKeys(Decide.class)
          .answers(Transactions::decide);
  public static final CommandType FINISH =
      SUBJECT.ofNodes(23, "TxnFinish", Finish.CODEC::decode).answers(Transactions::finish);
  public static final CommandType FORGET =
      SUBJECT.ofNodes(24, "TxnForget", FORGET_CODEC::decode).answers(Transactions::forget);
  public static final CommandType CLOSE =
      SUBJECT.ofClients(25, "TxnClose", bytes -> bytes).answers((all, _) -> all.close());
  public static final CommandType RESERVE =
      SUBJECT
          .ofClients(26, "TxnReserve", Reserve.CODEC::decode)
          .withKeys(Reserve.class)
          .answers(Transactions::reserve);

  /// The command that makes the group refuse new transactions. It fails while other groups still
  /// need this group's votes or its decisions to commit. The request is the number of the restored
  /// group that is about to replace this group.
  public static final CommandType SUSPEND =
      SUBJECT.ofNodes(45, "TxnSuspend", Command::number).answers(Transactions::suspend);

  /// The command that undoes the [#SUSPEND] with the same group number.
  public static final CommandType RESUME =
      SUBJECT.ofNodes(46, "TxnResume", Command::number).runs(Transactions::resume);

  /// The command that makes the group refuse new transactions until a deletion has taken effect or
  /// is cancelled. It and the next one need [io.quorate.base.FeatureLevel#NUMBERED_CHANGES].
  public static final CommandType SUSPEND_FOR_DELETION =
      SUBJECT
          .ofNodes(52, "TxnSuspendForDeletion", Deletion.CODEC::decode)
          .answers(Transactions::suspendFor);

  /// The command that undoes the [#SUSPEND_FOR_DELETION] with the same id.
  public static final CommandType RESUME_AFTER_DELETION =
      SUBJECT
          .ofNodes(53, "TxnResumeAfterDeletion", TransactionId.CODEC::decode)
          .runs(Transactions::resumeAfter);

  private TransactionCommands() {}

  /// A deletion of the group, which `default` decides as a coordinator decides a transaction.
  ///
  /// @param id the deletion's session in `default` and its number there; both 0 without a session
  /// @param isForced whether the deletion waits only for the group's votes and its decisions to
  ///   commit, and not for its other locks
  public record Deletion(TransactionId id, boolean isForced) {
    public static final Codec<Deletion> CODEC =
        Codec.of(
            (deletion, out) -> {
              TransactionId.CODEC.write(deletion.id, out);
              out.bool(deletion.isForced);
            },
            in -> new Deletion(TransactionId.CODEC.read(in), in.bool()));
  }

  /// Prepares a transaction in a participant of a two-phase commit.
  ///
  /// @param acknowledged the sequence number up to which the client needs no more answers
  public record Prepare(TransactionId id, long acknowledged, TransactionPart part)
      implements Action.OfPart {
    public static final Codec<Prepare> CODEC =
        Codec.of(
            (prepare, out) -> {
              TransactionId.CODEC.write(prepare.id, out);
              out.varint(prepare.acknowledged);
              TransactionPart.CODEC.write(prepare.part, out);
            },
            in ->
                new Prepare(
                    TransactionId.CODEC.read(in), in.count(), TransactionPart.CODEC.read(in)));
  }

  /// Reserves keys for a transaction that has met conflicts.
  ///
  /// @param acknowledged the sequence number up to which the client needs no more answers
  public record Reserve(TransactionId id, long acknowledged, List<KeyRange> ranges)
      implements Action.Naming {

    @Override
    public Footprint footprint() {
      return Footprint.writing(ranges);
    }

    public static final Codec<Reserve> CODEC =
        Codec.of(
            (reserve, out) -> {
              TransactionId.CODEC.write(reserve.id, out);
              out.varint(reserve.acknowledged);
              KeyRange.LIST_CODEC.write(reserve.ranges, out);
            },
            in ->
                new Reserve(
                    TransactionId.CODEC.read(in), in.count(), KeyRange.LIST_CODEC.read(in)));
  }

  /// Commits a transaction in its coordinator, unless it conflicts with other transactions. The
  /// command belongs to the client's session, so a repeated command gets the stored answer and the
  /// first decision is final.
  ///
  /// @param coordinator the number of this group
  /// @param participants the other groups of a two-phase commit; empty for a transaction in one
  ///   group
  public record Decide(int coordinator, TransactionPart part, List<PreparedGroup> participants)
      implements Action.OfPart {
    public static final Codec<Decide> CODEC =
        Codec.of(
            (decide, out) -> {
              out.u32(decide.coordinator);
              TransactionPart.CODEC.write(decide.part, out);
              PreparedGroup.LIST_CODEC.write(decide.participants, out);
            },
            in ->
                new Decide(
                    in.u32(), TransactionPart.CODEC.read(in), PreparedGroup.LIST_CODEC.read(in)));
  }

  /// Ends a reservation, or the prepare of a two-phase commit. It never ends a yes.
  ///
  /// @param position the position of the prepare to commit. Any other prepare of the transaction is
  ///   dropped, so position 0 drops the transaction in any case
  public record Finish(TransactionId id, long position) {
    public static final Codec<Finish> CODEC =
        Codec.of(
            (finish, out) -> {
              TransactionId.CODEC.write(finish.id, out);
              out.varint(finish.position);
            },
            in -> new Finish(TransactionId.CODEC.read(in), in.count()));

    public Command command() {
      return Command.of(FINISH, CODEC.encode(this));
    }
  }
}
