package io.quorate.services.backup;

import io.quorate.api.errors.Failure;
import io.quorate.node.Scheduler;
import io.quorate.node.requests.Callback;
import io.quorate.services.commit.Participants;
import io.quorate.services.rpc.Rpc;
import io.quorate.store.etcd.command.Command;
import io.quorate.store.etcd.commit.TransactionCommands;
import io.quorate.store.etcd.request.Outcome;

/// Prepares a group for its replacement by a restore. The group suspends its transactions, and
/// waits until the other groups have carried out its decisions to commit or abort. Otherwise those
/// groups would find their coordinator deleted, and abort transactions that it has committed.
///
/// A group that does not answer is replaced all the same, because a restore is the last resort for
/// a lost group.
final class Replacement {
  private static final long RETRY_NANOS = 200_000_000;

  /// The number of election timeouts within which a group with a quorum answers and settles its
  /// decisions.
  private static final int PATIENCE = 4;

  private final Scheduler node;
  private final Participants participants;
  private final int replaced;
  private final int successor;
  private final Rpc.Reply reply;
  private final Runnable then;
  private boolean hasDecisionsLeft;
  private boolean isOver;

  /// Creates the preparation for replacing the group `replaced` with the group `successor`.
  ///
  /// @param reply is failed if other groups have not yet carried out all decisions of the replaced
  ///   group
  Replacement(
      Scheduler node,
      Participants participants,
      int replaced,
      int successor,
      Rpc.Reply reply,
      Runnable then) {
    this.node = node;
    this.participants = participants;
    this.replaced = replaced;
    this.successor = successor;
    this.reply = reply;
    this.then = then;
  }

  void begin() {
    node.after(PATIENCE * node.timing().electionNanos(), this::end);
    suspend();
  }

  private void suspend() {
    if (!isOver) {
      participants.propose(
          replaced,
          Command.ofNumber(TransactionCommands.SUSPEND, successor).encode(),
          Callback.of(this::onOutcome, _ -> node.after(RETRY_NANOS, this::suspend)));
    }
  }

  private void onOutcome(Outcome outcome) {
    if (outcome instanceof Outcome.Done) {
      hasDecisionsLeft = false;
      end();
    } else {
      hasDecisionsLeft |= outcome.equals(new Outcome.Failed(Failure.TRANSACTIONS_LEFT));
      node.after(RETRY_NANOS, this::suspend);
    }
  }

  private void end() {
    if (isOver) {
      return;
    }
    isOver = true;
    if (hasDecisionsLeft) {
      reply.fail(Failure.TRANSACTIONS_LEFT);
    } else {
      then.run();
    }
  }
}
