package io.quorate.client.core.recipes;

import io.quorate.client.core.CallError;
import io.quorate.client.core.ClientCore;
import io.quorate.client.core.Done;
import io.quorate.client.core.Loop;
import io.quorate.client.core.Promise;
import io.quorate.client.core.Task;
import io.quorate.client.core.TrustedLease;
import io.quorate.client.core.recipes.QueueSteps.Place;
import java.util.Optional;
import java.util.function.Function;

/// One wait for a lock. If its key or lease is lost, it begins again at the end of the queue.
public final class Acquisition {
  /// How long the client still waits for a node's answer after the time limit for the lock has
  /// passed.
  public static final long GRACE = 2 * Loop.SECOND;

  private static final long OVERTIME_STEP = 200 * Loop.MILLISECOND;

  private final Task task;
  private final LockQueue queue;
  private final Acquirable.Claim claim;
  private final long until;
  private final Function<Task, Promise<Boolean>> waitsLonger;
  private final Promise<Optional<Hold>> result = new Promise<>();

  /// Prepares one wait for a lock.
  ///
  /// @param until the end of the wait for other holders
  /// @param waitsLonger is asked at `until` whether to keep waiting
  Acquisition(
      Task task,
      LockQueue queue,
      Acquirable.Claim claim,
      long until,
      Function<Task, Promise<Boolean>> waitsLonger) {
    this.task = task;
    this.queue = queue;
    this.claim = claim;
    this.until = until;
    this.waitsLonger = waitsLonger;
  }

  /// Sets the deadline of a wait. An attempt that does not wait has the usual timeout. The first
  /// call of a client gets at least that timeout too, because the client still has to connect.
  static Task limited(Task task, long limit) {
    if (limit == 0) {
      return task;
    }
    long until = task.now() + limit;
    long deadline = until + Math.min(task.view().timeout(), GRACE);
    return task.until(task.core().isUnused() ? Math.max(deadline, task.deadline()) : deadline)
        .retryingUntil(until);
  }

  Promise<Optional<Hold>> start() {
    task.core().onDismissal(result, task::cancel);
    joinQueue();
    return result;
  }

  private void joinQueue() {
    var granting = task.until(Math.min(task.deadline(), task.restarted().deadline()));
    task.group()
        .lease(granting, claim.leaseSeconds())
        .handle(lease -> new Round(lease).enter(), result::fail);
  }

  /// The wait of one key in the lock's queue. If that key or its lease is lost, the client queues
  /// again with a new key.
  private final class Round {
    private final Task round = task.child();
    private final OwnedKey own;

    Round(TrustedLease lease) {
      own = OwnedKey.numbered(task.view(), lease, queue.keyPrefix());
      own.passTo(round::cancel);
    }

    void enter() {
      take(steps -> steps.enter(claim.value(), until))
          .handle(
              place -> {
                own.onCreated(place.token());
                onPlace(place);
              },
              this::onFailure);
    }

    /// Runs a step through the nodes' queue service, or with a watch if the node that answers lacks
    /// that service.
    private Promise<Place> take(Function<QueueSteps, Promise<Place>> step) {
      var core = task.core();
      if (!core.mayHave(ClientCore.Service.QUEUES)) {
        return step.apply(new WatchedQueue(round, own, queue.blockers()));
      }
      return step.apply(new NodeQueue(round, own, queue.blockers()))
          .recover(why ->
              core.learnsMissing(ClientCore.Service.QUEUES, why)
                  ? take(step)
                  : Promise.failed(why));
    }

    private void onPlace(Place place) {
      if (place.token() == 0 || !own.lease().isTrusted()) {
        own.release();
        joinQueue();
      } else if (place.isFirst()) {
        result.complete(Optional.of(new Hold(task.core(), own)));
      } else if (task.now() < until) {
        await(place, until);
      } else {
        waitsLonger
            .apply(round)
            .handle(
                waits -> {
                  if (waits) {
                    await(place, Math.min(task.now() + OVERTIME_STEP, task.deadline()));
                  } else {
                    giveUp(task, own.release(), result);
                  }
                },
                this::onFailure);
      }
    }

    private void await(Place last, long end) {
      take(steps -> steps.await(last, end)).handle(this::onPlace, this::onFailure);
    }

    private void onFailure(CallError why) {
      boolean isLeaseLost = !own.lease().isTrusted();
      own.release();
      if (isLeaseLost && !task.isCancelled()) {
        joinQueue();
      } else {
        result.fail(why.with(CallError.Effect.NONE));
      }
    }
  }

  /// Ends a wait that did not get the lock. The result completes when the waiter's key is deleted,
  /// but no later than the deadline.
  static void giveUp(Task task, Promise<Done> deletion, Promise<Optional<Hold>> result) {
    var waiting = task.child();
    waiting.sleep(task.deadline() - task.now()).whenEnded(() -> result.complete(Optional.empty()));
    deletion.whenEnded(waiting::cancel);
  }
}
