package io.quorate.server;

import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.quorate.server.pacing.NextIteration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The event loop of a node: sockets and node share its thread.
///
/// Input from sockets is only queued. After all ready sockets have been read, a separate task lets
/// the node handle the queued input. That task is called a *turn*. The sockets are read again
/// between two turns.
final class NodeLoop {
  /// The work that the node does in each turn of its loop.
  interface Turns {
    /// Runs one turn of the node.
    ///
    /// @return whether another turn must follow as soon as the sockets have been read
    boolean turn();

    /// Returns the time at which the loop must run the node again even if no input arrives, in
    /// monotonic nanoseconds.
    long nextDeadline();

    /// Called when the loop was delayed so long that other nodes may miss heartbeats.
    default void late() {}
  }

  private static final Logger LOG = LoggerFactory.getLogger(NodeLoop.class);
  private static final long NEVER = Long.MAX_VALUE;

  /// The delay of the loop, in nanoseconds, above which a warning is logged, because other nodes
  /// may soon consider this node dead.
  private static final long LATE = 300_000_000;

  /// The minimum interval, in nanoseconds, between two postponements of the timer that wakes the
  /// loop.
  private static final long POSTPONE_INTERVAL = 20_000_000;

  private static final long MILLISECOND = 1_000_000;

  private final SingleThreadEventLoop loop;
  private final Turns node;
  private final Consumer<Throwable> failed;

  private boolean turnPlanned;
  private boolean stopped = true;
  private boolean broken;
  private long lastTurn;
  private long postponedAt = System.nanoTime();
  private long wakeAt = NEVER;
  private @Nullable ScheduledFuture<?> wake;

  /// Creates the loop that runs the turns of a node.
  ///
  /// @param failed called when the node must stop; then the process must end
  NodeLoop(SingleThreadEventLoop loop, Turns node, Consumer<Throwable> failed) {
    this.loop = loop;
    this.node = node;
    this.failed = failed;
  }

  /// Starts to run the node on this event loop. Must be called on the loop.
  void start() {
    stopped = false;
    onInput();
  }

  /// Schedules a run of the node (a turn), so that it handles new input. Called on the loop.
  void onInput() {
    if (!turnPlanned && !stopped) {
      turnPlanned = true;
      loop.execute(this::turn);
    }
  }

  /// Runs an input handler, and then schedules a run of the node (a turn). Called on the loop.
  ///
  /// An exception leaves the node in an unknown state, so it stops the node.
  void take(Runnable event) {
    take(
        () -> {
          event.run();
          return true;
        },
        false);
  }

  /// Runs an input handler that returns a result.
  ///
  /// @param otherwise the result if the node has stopped
  <T> T take(Supplier<T> event, T otherwise) {
    if (broken) {
      return otherwise;
    }
    try {
      var answer = event.get();
      onInput();
      return answer;
    } catch (Throwable e) {
      fail(e);
      return otherwise;
    }
  }

  /// Queues an input handler. Called on any thread.
  void submit(Runnable event) {
    loop.execute(() -> take(event));
  }

  /// Queues an input handler that runs after the sockets have been read again. Called on the loop.
  void submitForNextIteration(Runnable event) {
    NextIteration.run(loop, () -> take(event));
  }

  /// Runs a function on the node loop and waits for its result. Must be called outside the loop.
  ///
  /// An exception stops the node, and is thrown here too.
  <T> T ask(Supplier<T> question, long seconds) throws InterruptedException, TimeoutException {
    var answer = new CompletableFuture<T>();
    loop.execute(() -> {
      try {
        answer.complete(question.get());
        onInput();
      } catch (Throwable e) {
        answer.completeExceptionally(e);
        fail(e);
      }
    });
    try {
      return answer.get(seconds, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  /// Stops the node after a failure, so that the loop never runs it again and passes it no further
  /// input. Called on the loop.
  void fail(Throwable why) {
    stop();
    if (!broken) {
      broken = true;
      failed.accept(why);
    }
  }

  /// Whether the node has failed.
  boolean isBroken() {
    return broken;
  }

  private void turn() {
    turnPlanned = false;
    if (stopped) {
      return;
    }
    long start = System.nanoTime();
    lastTurn = start;
    try {
      if (!node.turn()) {
        planWake();
      } else if (!turnPlanned) {
        turnPlanned = true;
        NextIteration.run(loop, this::turn);
      }
    } catch (Throwable e) {
      fail(e);
    }
    long took = System.nanoTime() - start;
    if (took > LATE) {
      node.late();
      LOG.warn("the event loop was blocked for {} ms: slow disk or high load", took / MILLISECOND);
    }
  }

  private void planWake() {
    long deadline = node.nextDeadline();
    if (deadline >= wakeAt && !mayPostponeWake(deadline)) {
      return;
    }
    if (wake != null) {
      wake.cancel(false);
    }
    postponedAt = deadline > wakeAt ? lastTurn : postponedAt;
    wakeAt = deadline;
    long wait = Math.max(0, deadline - System.nanoTime());
    wake = loop.schedule(this::wake, wait, TimeUnit.NANOSECONDS);
  }

  /// Whether the timer that wakes the loop may be moved to a later deadline. Each heartbeat of a
  /// leader moves a follower's deadline, so without this move an idle follower would wake up in
  /// vain after each heartbeat. A busy loop changes its deadline in each iteration, so the timer is
  /// moved only at a limited rate.
  private boolean mayPostponeWake(long deadline) {
    return deadline > wakeAt && lastTurn - postponedAt > POSTPONE_INTERVAL;
  }

  private void wake() {
    long late = System.nanoTime() - wakeAt;
    if (late > LATE) {
      node.late();
      LOG.warn(
          "the event loop ran {} ms late: the machine is overloaded or was paused",
          late / MILLISECOND);
    }
    wakeAt = NEVER;
    onInput();
  }

  /// Stops the loop from running the node any further. Called on the loop.
  void stop() {
    stopped = true;
    if (wake != null) {
      wake.cancel(false);
    }
  }
}
