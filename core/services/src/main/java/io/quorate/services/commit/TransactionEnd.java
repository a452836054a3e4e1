package io.quorate.services.commit;

import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.node.requests.Callback;
import io.quorate.services.groups.ServedGroup;
import io.quorate.services.rpc.Caller;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands.Finish;
import io.quorate.store.etcd.request.Outcome;
import io.quorate.store.etcd.request.TransactionId;
import io.quorate.store.etcd.session.SessionCommands;

/// The last steps of a transaction across groups: settling the decision, and applying it in a
/// participant. Any node can execute them, any number of times.
public final class TransactionEnd {
  private TransactionEnd() {}

  /// Has the coordinator record "aborted" unless it has decided. This waits for the end of an
  /// attempt on which the coordinator has voted yes. Once it succeeds,
  /// [io.quorate.store.etcd.commit.Transactions#decidedPosition] is valid on this node.
  ///
  /// @param acknowledged the sequence number in the session up to which the client needs no more
  ///   answers
  static void settle(
      Caller caller,
      ServedGroup coordinator,
      TransactionId id,
      long acknowledged,
      Callback<Outcome> call) {
    var command =
        new Command(SessionCommands.SETTLE, id.session(), id.number(), acknowledged, Bytes.EMPTY);
    coordinator.authorize(
        caller, command, call, encoded -> coordinator.locks().propose(encoded, call));
  }

  /// Whether a transaction is still undecided after a request to settle it, so that its coordinator
  /// may yet decide. After any other answer to that request, the coordinator has decided or never
  /// will.
  public static boolean isOpen(Outcome settled) {
    return settled instanceof Outcome.Locked
        || (settled instanceof Outcome.Failed && !isForgotten(settled));
  }

  /// Whether the session no longer knows the outcome of a sequence number.
  static boolean isForgotten(Outcome settled) {
    return settled instanceof Outcome.Failed(var why)
        && (why == Failure.SESSION_ENDED || why == Failure.ACKNOWLEDGED);
  }

  /// Ends a reservation, or has a participant follow the decision of a two-phase commit.
  ///
  /// @param position the log position of the prepare to commit; 0 if there is none to commit
  static void finish(
      Participant participant, TransactionId id, long position, Callback<Outcome> call) {
    participant.propose(new Finish(id, position).command(), call);
  }
}
