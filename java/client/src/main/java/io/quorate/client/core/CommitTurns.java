package io.quorate.client.core;

import io.grpc.Status;
import java.util.function.Supplier;

/// Limits the transactions that a client has under way in one coordinator group. One that waits too
/// long here is refused, whereas a commit that waits too long at a node has an unknown outcome.
///
/// A first attempt waits only before its commit, and that limit falls while commits are slow. An
/// attempt after a conflict waits before its reads, because they would become outdated during a
/// later wait. That limit falls while such attempts conflict again.
public final class CommitTurns {
  private static final CallError NO_TURN =
      CallError.refused(
          Status.DEADLINE_EXCEEDED,
          "the transaction has waited too long behind other commits of this client: run fewer at a"
              + " time, or use a longer timeout");

  private static final CallError TOO_LATE =
      CallError.refused(
          Status.DEADLINE_EXCEEDED,
          "the transaction has too little time left to commit: use a faster function or a longer"
              + " timeout");

  private final Turns commits = new Turns(32);
  private final Turns retries = new Turns(4);

  /// The duration of the slowest recent commit, and the time at which it is forgotten.
  private long slowest;

  private long slowestUntil = Long.MIN_VALUE;

  CommitTurns() {}

  /// The least time that a commit needs to have left, so that it can still learn its outcome.
  public static long reserveOf(View view) {
    return view.timeout() / 10;
  }

  /// The turn of an attempt after a conflict. It also ends by itself, so that slow functions do not
  /// stop other transactions.
  public final class Retry {
    private final Loop.Timer expiry;
    private boolean hasEnded;

    private Retry(Task task) {
      expiry = task.core().loop().after(reserveOf(task.view()), () -> end(true));
    }

    /// @param wentWell false after a further conflict
    public void end(boolean wentWell) {
      if (!hasEnded) {
        hasEnded = true;
        expiry.cancel();
        retries.end(wentWell);
      }
    }
  }

  public Promise<Retry> awaitRetry(Task task) {
    return retries.take(waiting(task), NO_TURN, () -> Promise.of(new Retry(task)));
  }

  /// Runs a commit when it is its turn.
  public <T> Promise<T> run(Task task, Supplier<Promise<T>> commit) {
    return commits.take(
        waiting(task),
        NO_TURN,
        () -> {
          long begun = task.now();
          var result = runAtOnce(task, commit);
          result.whenEnded(() -> commits.end(task.now() - begun <= reserveOf(task.view())));
          return result;
        });
  }

  /// A transaction that has had to wait needs more time, because the cluster is busy.
  private static Task waiting(Task task) {
    return task.until(task.deadline() - task.view().timeout() / 3);
  }

  /// Runs a commit that needs no turn, unless its answer would probably come too late.
  public <T> Promise<T> runAtOnce(Task task, Supplier<Promise<T>> commit) {
    long begun = task.now();
    long timeout = task.view().timeout();
    long expected = begun < slowestUntil ? Math.min(2 * slowest, timeout / 3) : 0;
    if (task.deadline() - begun < Math.max(expected, reserveOf(task.view()))) {
      return Promise.failed(TOO_LATE);
    }
    var result = commit.get();
    result.whenEnded(() -> {
      long now = task.now();
      if (now >= slowestUntil || now - begun > slowest) {
        slowest = now - begun;
        slowestUntil = now + 4 * slowest;
      }
    });
    return result;
  }
}
