package io.quorate.cli.process;

import static java.util.Objects.requireNonNull;

import io.quorate.client.LockListener;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a command only while a lock or leadership is held.
///
/// A client that is cut off reports the loss of the lock when a tenth of the lease is left. The
/// command gets half of that time between SIGTERM and SIGKILL. With a short lease, both signals
/// come earlier, because a busy host needs time to find and kill the processes. Messages are
/// printed only after the signals, because stderr may block. A [Watchdog] sends the signals if this
/// process cannot.
public final class Supervisor implements LockListener {
  static final Duration MAX_GRACE = Duration.ofSeconds(10);
  private static final int GRACES_PER_LEASE = 20;

  /// How long before the lease can expire the command should get SIGKILL.
  private static final Duration KILL_MARGIN = Duration.ofMillis(500);

  /// How long to wait for the shutdown hook if the command has ended and left processes behind.
  /// Ctrl-C can end the command before that hook runs.
  private static final int SIGNAL_MILLIS = 500;

  private static final Duration SURVIVOR_POLL = Duration.ofMillis(200);

  /// The highest number of a signal on Linux.
  private static final int MAX_SIGNAL = 64;

  private final String subject;
  private final Duration graceAfterLoss;
  private final Duration headStart;
  private final Consumer<String> messages;
  private final Object exiting = new Object();
  private final Subreaper subreaper = new Subreaper();
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final AtomicBoolean isKillReported = new AtomicBoolean();

  /// The processes of the supervised command. Null before the command starts, and after it has
  /// ended by itself.
  private @Nullable ProcessTree tree;

  private volatile @Nullable WatchdogLink watchdog;
  private volatile boolean isLost;
  private volatile boolean isUnguarded;

  /// Creates the supervisor for a lock or leadership with the given lease.
  ///
  /// @param subject names the lock or leadership in messages
  public Supervisor(String subject, Duration lease, Consumer<String> messages) {
    this.subject = subject;
    this.messages = messages;
    var share = lease.dividedBy(GRACES_PER_LEASE);
    graceAfterLoss = share.compareTo(MAX_GRACE) < 0 ? share : MAX_GRACE;
    // With a short lease, the signals come earlier by a head start. It is at most a quarter of the
    // lease, because a renewal is due after a third of the lease, and must have time to arrive.
    long missing = KILL_MARGIN.minus(share.dividedBy(2)).toNanos();
    headStart = Duration.ofNanos(Math.clamp(missing, 0, lease.toNanos() / 4));
  }

  /// Returns the message that tells the user that the lock or leadership was lost.
  public static String lost(String subject) {
    return "quorate: %s was lost: it was taken away, or no node renewed its lease in time"
        .formatted(subject);
  }

  /// Runs the command, unless the lock is already lost or the JVM is ending.
  ///
  /// @param timeLeft for how long the lock is certainly held
  /// @param release releases the lock if a signal ends the JVM; runs after the command has ended
  /// @return the exit code of the command, or 1 if it was stopped
  public int run(
      List<String> command, String name, long token, Supplier<Duration> timeLeft, Runnable release)
      throws IOException, InterruptedException {
    var environment = new HashMap<>(System.getenv());
    restore(environment);
    environment.put("QUORATE_LOCK", name);
    environment.put("QUORATE_LOCK_TOKEN", Long.toString(token));
    stopAtExit(release);
    var started = start(command, environment, () -> withHeadStart(timeLeft.get()));
    if (started != null) {
      int exit = started.awaitRoot();
      if (!isStopping() && requireNonNull(watchdog).isOverdue()) {
        onLost();
      }
      if (!isStopping() && meansSignal(exit)) {
        // The command's workers would otherwise run beside those of the next holder.
        stop(MAX_GRACE);
        if (!isLost) {
          return exit;
        }
      }
      boolean isSignalled =
          !started.running().isEmpty() && stopping.await(SIGNAL_MILLIS, TimeUnit.MILLISECONDS);
      if (!isSignalled && detach()) {
        return exit;
      }
    }
    stopped.await();
    if (isLost) {
      messages.accept(lost(subject));
    } else if (isUnguarded) {
      messages.accept(
          "quorate: stopped the command, because its watchdog process keeps dying: check the"
              + " host's free memory and its limit on processes");
    }
    return 1;
  }

  /// Whether an exit code says that a signal has ended the command. It may also come from a shell
  /// whose last child has got the signal, or from a trap.
  private static boolean meansSignal(int exit) {
    return exit > Subreaper.SIGNAL_BASE && exit <= Subreaper.SIGNAL_BASE + MAX_SIGNAL;
  }

  private Duration withHeadStart(Duration left) {
    return left.compareTo(headStart) > 0 ? left.minus(headStart) : Duration.ZERO;
  }

  private void stopAtExit(Runnable release) {
    Runnable hook =
        () -> {
          onExit();
          release.run();
        };
    try {
      Runtime.getRuntime().addShutdownHook(new Thread(hook, "quorate-stop-command"));
    } catch (IllegalStateException e) {
      onExit(); // the hook cannot be added, because the signal has already arrived
    }
  }

  private boolean isStopping() {
    return stopping.getCount() == 0;
  }

  private synchronized @Nullable ProcessTree start(
      List<String> command, Map<String, String> environment, Supplier<Duration> timeLeft)
      throws IOException {
    if (!isStopping()) {
      var link =
          new WatchdogLink(
              environment,
              graceAfterLoss,
              timeLeft,
              this::isStopping,
              this::onLost,
              this::onUnguarded);
      watchdog = link;
      tree = new ProcessTree(command, environment, subreaper, link);
    }
    return tree;
  }

  /// Lets the background processes of a finished command continue, unless a stop has begun.
  private synchronized boolean detach() {
    if (!isStopping()) {
      requireNonNull(watchdog).dismiss();
      tree = null;
    }
    return tree == null;
  }

  @Override
  public void onLost() {
    isLost = true;
    stop(graceAfterLoss);
  }

  private void onUnguarded() {
    isUnguarded = true;
    stop(MAX_GRACE);
  }

  @Override
  public void onExit() {
    // Both the client and the shutdown hook call this method. The second caller waits for the
    // first.
    synchronized (exiting) {
      stop(MAX_GRACE);
    }
  }

  /// Sends SIGTERM to the command, and SIGKILL after the grace period. Several threads may call
  /// this at once, and the earliest deadline then applies. If processes survive SIGKILL, this
  /// method waits for them as long as the lock is held, because the caller then releases it.
  private void stop(Duration grace) {
    long deadline = System.nanoTime() + grace.toNanos();
    var terminated = terminateOnce();
    if (terminated != null && !terminated.awaitEnd(deadline)) {
      var survivors = terminated.kill();
      if (!isKillReported.getAndSet(true)) {
        messages.accept(
            survivors.isEmpty()
                ? "quorate: killed the command, because it still ran %s ms after SIGTERM"
                    .formatted(grace.toMillis())
                : "quorate: cannot kill the processes %s of the command: stop them yourself%s"
                    .formatted(
                        survivors, isLost ? "" : ". Until then, %s is kept".formatted(subject)));
      }
      while (!isLost && !terminated.running().isEmpty()) {
        LockSupport.parkNanos(SURVIVOR_POLL.toNanos());
      }
    }
    stopped.countDown();
  }

  private synchronized @Nullable ProcessTree terminateOnce() {
    if (tree != null && !isStopping()) {
      tree.terminate();
    }
    stopping.countDown();
    return tree;
  }

  /// Restores the variables that the start script has changed for this process.
  private static void restore(Map<String, String> environment) {
    var locale = environment.remove("QUORATE_CALLER_LC_ALL");
    if (locale != null && locale.isEmpty()) {
      environment.remove("LC_ALL");
    } else if (locale != null) {
      environment.put("LC_ALL", locale);
    }
    environment.remove("ROCKSDB_MUSL_LIBC");
  }
}
