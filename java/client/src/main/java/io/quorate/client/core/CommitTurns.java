package io.quorate.client.core;

import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/// Limits the number of commits that a client has under way in one coordinator group. The others
/// wait here, in order. A commit that waits too long here is refused, whereas one that waits too
/// long at a node has an unknown outcome.
///
/// The limit rises while commits take less than a tenth of their timeout, and falls otherwise.
public final class CommitTurns {
  private static final int MIN_RUNNING = 32;
  private static final int MAX_RUNNING = 1_024;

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

  private final Deque<Promise<Done>> waiting = new ArrayDeque<>();
  private int limit = MIN_RUNNING;
  private int running;
  private boolean isAdmitting;

  CommitTurns() {}

  /// The time that a commit needs to have left, so that it can still learn its outcome.
  public static long reserveOf(View view) {
    return view.timeout() / 10;
  }

  /// Runs a commit when it is its turn.
  public <T> Promise<T> run(Task task, Supplier<Promise<T>> commit) {
    if (task.deadline() - task.now() < reserveOf(task.view())) {
      return Promise.failed(TOO_LATE);
    } else if (running < limit && waiting.isEmpty()) {
      return start(task, commit);
    }
    // A commit that has had to wait needs more time, because the cluster is busy.
    Promise<Done> turn =
        task.until(task.deadline() - task.view().timeout() / 3).promise(() -> NO_TURN);
    waiting.addLast(turn);
    return turn.then(done -> start(task, commit));
  }

  private <T> Promise<T> start(Task task, Supplier<Promise<T>> commit) {
    long begun = task.now();
    running++;
    var result = commit.get();
    result.whenEnded(() -> {
      running--;
      if (task.now() - begun > reserveOf(task.view())) {
        limit = Math.max(MIN_RUNNING, limit - 1);
      } else if (!waiting.isEmpty()) {
        limit = Math.min(MAX_RUNNING, limit + 1);
      }
      admit();
    });
    return result;
  }

  /// Starts waiting commits. It does not call itself, although a commit may fail as it starts.
  private void admit() {
    if (!isAdmitting) {
      isAdmitting = true;
      while (running < limit && !waiting.isEmpty()) {
        waiting.removeFirst().complete(Done.DONE);
      }
      isAdmitting = false;
    }
  }
}
