package io.quorate.cli.process;

import java.io.DataInputStream;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// A process that stops a job if its [Supervisor] is killed, suspended or hung.
///
/// The supervisor keeps sending the time until which its lock is certainly held: see
/// [WatchdogLink]. Times are those of [System#nanoTime], which the processes of a host share. The
/// watchdog sends each signal half a grace period later than a working supervisor would.
final class Watchdog {
  private static final long REMEMBER_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final CountDownLatch orphaned = new CountDownLatch(1);
  private volatile long heldUntil;

  /// Whether the supervisor has sent SIGTERM.
  private volatile boolean isTerminated;

  private Watchdog(long heldUntil) {
    this.heldUntil = heldUntil;
  }

  /// Runs the watchdog process for one job.
  ///
  /// @param arguments the environment variable that marks the job's processes, the grace period,
  ///   the first time until which the lock is held, the supervisor's process id, and the ids of the
  ///   supervisor's other children
  static void main(String[] arguments) throws InterruptedException {
    leaveProcessGroup();
    var numbers = Arrays.stream(arguments).skip(1).map(Long::valueOf).toList();
    var others = numbers.stream().skip(3).collect(Collectors.toSet());
    var watchdog = new Watchdog(numbers.get(1));
    Thread.ofPlatform().daemon().start(watchdog::listen);
    watchdog.watch(new WatchedJob(numbers.get(2), others, arguments[0]), numbers.get(0));
  }

  /// Moves this process out of the supervisor's process group. A shell sends SIGKILL and SIGSTOP to
  /// a whole group, and no process can ignore them.
  private static void leaveProcessGroup() {
    try {
      CLibrary.function("setsid", FunctionDescriptor.ofVoid()).invokeExact();
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call setsid", e);
    }
  }

  private void listen() {
    try (var in = new DataInputStream(System.in)) {
      while (true) {
        heldUntil = in.readLong();
        isTerminated = in.readBoolean();
      }
    } catch (IOException e) {
      orphaned.countDown();
    }
  }

  private void watch(WatchedJob job, long grace) throws InterruptedException {
    long left;
    do {
      job.remember();
      left = heldUntil + grace / 2 - System.nanoTime();
    } while (left > 0 && !orphaned.await(Math.min(left, REMEMBER_NANOS), TimeUnit.NANOSECONDS));
    if (!isTerminated) {
      job.terminate();
    }
    long now = System.nanoTime();
    long patience = Math.min(heldUntil + grace * 3 / 2 - now, Supervisor.MAX_GRACE.toNanos());
    if (!job.awaitEnd(now + patience)) {
      job.kill();
    }
  }
}
