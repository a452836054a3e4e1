package io.quorate.client.core.recipes;

import io.quorate.api.KVGrpc;
import io.quorate.api.RangeResponse;
import io.quorate.api.RequestOp;
import io.quorate.client.core.CallError;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import java.util.Optional;

/// A semaphore. Clients queue for its *turn*, which is a lock. The holder of the turn waits until a
/// permit is free, and creates the permit's key by a guarded write.
public final class Permits implements Acquirable {
  private final int permits;
  private final LockQueue turns;
  private final String directory;

  public Permits(String name, int permits) {
    var own = LockQueue.directory("quorate/semaphore/", name);
    this.permits = permits;
    this.turns = new LockQueue(LockQueue.directory(own, "queue"), false);
    this.directory = LockQueue.directory(own, "permits");
  }

  @Override
  public Promise<Optional<Hold>> acquire(Task task, Claim claim, long limit) {
    var wait = new Wait(Acquisition.limited(task, limit), claim, task.now() + limit);
    wait.awaitTurn();
    return wait.result;
  }

  private Promise<RangeResponse> count(Task task) {
    return task.read(
        KVGrpc.getRangeMethod(), Keys.below(directory).range().setCountOnly(true).build());
  }

  private final class Wait {
    private final Task task;
    private final Claim claim;
    private final long until;
    private final Promise<Optional<Hold>> result = new Promise<>();

    Wait(Task task, Claim claim, long until) {
      this.task = task;
      this.claim = claim;
      this.until = until;
    }

    void awaitTurn() {
      new Acquisition(task, turns, claim, until, this::isTurnNear)
          .start()
          .handle(
              turn -> turn.ifPresentOrElse(this::onTurn, () -> result.complete(Optional.empty())),
              result::fail);
    }

    /// Whether to keep waiting for the semaphore's *turn* after the caller's time limit. The turn
    /// is the lock that a client needs to take a permit. Waiting is worthwhile while a permit is
    /// free, because the clients ahead in the queue then need the turn only for a moment. One of
    /// them may have crashed, so this additional wait ends before the task's deadline.
    private Promise<Boolean> isTurnNear(Task round) {
      boolean hasTime = task.now() < task.deadline() - (task.deadline() - until) / 4;
      return hasTime ? count(round).map(found -> found.getCount() < permits) : Promise.of(false);
    }

    private void onTurn(Hold turn) {
      var round = task.child();
      turn.listen(round::cancel);
      awaitPermit(round, turn);
    }

    private void awaitPermit(Task round, Hold turn) {
      count(round)
          .handle(
              found -> {
                if (found.getCount() < permits) {
                  take(round, turn);
                } else if (task.now() >= until) {
                  Acquisition.giveUp(task, turn.release(), result);
                } else {
                  var deletions =
                      Keys.below(directory).deletionsAfter(found.getHeader().getRevision());
                  Changes.next(round, deletions, until - task.now())
                      .handle(revision -> awaitPermit(round, turn), why -> onFailure(turn, why));
                }
              },
              why -> onFailure(turn, why));
    }

    private void take(Task round, Hold turn) {
      var own = OwnedKey.numbered(task.view(), turn.lease(), directory);
      var creation = RequestOp.newBuilder().setRequestTxn(own.putIfAbsent(claim.value())).build();
      own.create(round, turn.fenced(creation))
          .handle(
              response -> {
                boolean isTaken = response.getSucceeded() && turn.isHeld();
                turn.release();
                if (isTaken) {
                  own.onCreated(
                      OwnedKey.createRevision(
                          response.getResponses(0).getResponseTxn(),
                          response.getHeader().getRevision()));
                  result.complete(Optional.of(new Hold(task.core(), own)));
                } else {
                  own.release();
                  awaitTurn();
                }
              },
              why -> {
                own.release();
                onFailure(turn, why);
              });
    }

    private void onFailure(Hold turn, CallError why) {
      boolean isTurnLost = !turn.isHeld();
      turn.release();
      if (isTurnLost) {
        awaitTurn();
      } else {
        result.fail(why.with(CallError.Effect.NONE));
      }
    }
  }
}
