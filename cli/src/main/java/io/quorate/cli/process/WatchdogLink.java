package io.quorate.cli.process;

import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Starts a [Watchdog], keeps telling it for how long the lock is held, and replaces it if it dies.
final class WatchdogLink {
  private static final String MARK = "QUORATE_LOCK_RUN";

  /// A shell script that starts the watchdog with signals ignored. Signals for the whole process
  /// group, such as Ctrl-C and Ctrl-Z, must not stop the watchdog before it has left that group.
  private static final String SHIELD = "trap '' HUP INT QUIT TERM TSTP; exec \"$0\" \"$@\"";

  private static final List<String> SMALL_JVM =
      List.of(
          "-Xrs",
          "-Xmx32m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:-UsePerfData",
          "--enable-native-access=ALL-UNNAMED");

  /// Variables that the watchdog does not inherit. They are meant for the job, and could open an
  /// agent's port a second time.
  private static final List<String> JVM_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  /// After this many watchdogs in a row have died young, no further one is started.
  private static final int MAX_EARLY_DEATHS = 3;

  private static final Duration YOUNG = Duration.ofSeconds(10);

  /// The processes that the shell started before it became this JVM, such as `tee` in `> >(tee
  /// log)`. They do not belong to the job.
  private final List<ProcessHandle> inherited = ProcessHandle.current().descendants().toList();

  private final String id = UUID.randomUUID().toString();
  private final Duration grace;
  private final Supplier<Duration> timeLeft;
  private final BooleanSupplier isTerminated;
  private final Runnable onNoTimeLeft;
  private volatile Process watchdog;
  private volatile long heldUntil;
  private boolean isDismissed;

  /// Starts the watchdog process for a job that is about to run.
  ///
  /// @param environment the environment of the job, which gets a variable that marks the job's
  ///   processes
  /// @param timeLeft for how long the lock is certainly held
  /// @param isTerminated whether the job has got SIGTERM
  /// @param onNoTimeLeft stops the job, on a thread of its own
  /// @param onUnguarded stops the job, because no watchdog stays alive
  WatchdogLink(
      Map<String, String> environment,
      Duration grace,
      Supplier<Duration> timeLeft,
      BooleanSupplier isTerminated,
      Runnable onNoTimeLeft,
      Runnable onUnguarded)
      throws IOException {
    this.grace = grace;
    this.timeLeft = timeLeft;
    this.isTerminated = isTerminated;
    this.onNoTimeLeft = onNoTimeLeft;
    heldUntil = System.nanoTime() + timeLeft.get().toNanos();
    environment.put(MARK, id);
    watchdog = start();
    Thread.ofPlatform()
        .daemon()
        .name("quorate-watchdog")
        .start(() -> {
          if (!guard()) {
            onUnguarded.run();
          }
        });
  }

  private Process start() throws IOException {
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var command = new ArrayList<>(List.of("/bin/sh", "-c", SHIELD, java));
    command.addAll(SMALL_JVM);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Watchdog.class.getName()));
    List.of(MARK + "=" + id, grace.toNanos(), heldUntil, ProcessHandle.current().pid())
        .forEach(each -> command.add(each.toString()));
    inherited.forEach(other -> command.add(Long.toString(other.pid())));
    var builder =
        new ProcessBuilder(command)
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.INHERIT);
    JVM_VARIABLES.forEach(builder.environment()::remove);
    return builder.start();
  }

  /// Reports to one watchdog after the other, until none is needed any more.
  ///
  /// @return false if a watchdog is still needed, but none stays alive
  private boolean guard() {
    try {
      int earlyDeaths = 0;
      while (true) {
        long begun = System.nanoTime();
        report(watchdog);
        // A watchdog ends with 0 when it has stopped the job.
        boolean hasDied = watchdog.waitFor() != 0;
        earlyDeaths = System.nanoTime() - begun < YOUNG.toNanos() ? earlyDeaths + 1 : 0;
        synchronized (this) {
          if (isDismissed || !hasDied) {
            return true;
          } else if (earlyDeaths == MAX_EARLY_DEATHS) {
            return false;
          }
          watchdog = start();
        }
      }
    } catch (IOException | InterruptedException e) {
      return false;
    }
  }

  /// Reports to a watchdog until it has ended.
  private void report(Process process) throws InterruptedException {
    try (var out = new DataOutputStream(process.getOutputStream())) {
      do {
        long now = System.nanoTime();
        var left = timeLeft.get();
        if (left.isPositive()) {
          heldUntil = now + left.toNanos();
        } else if (!isTerminated.getAsBoolean()) {
          Thread.ofPlatform().daemon().start(onNoTimeLeft);
        }
        out.writeLong(heldUntil);
        out.writeBoolean(isTerminated.getAsBoolean());
        out.flush();
      } while (!process.waitFor(grace.dividedBy(4)));
    } catch (IOException e) {
      // The write has failed because the watchdog has ended.
    }
  }

  /// Whether a child of this process belongs to the job. The lock keeps a watchdog that is just
  /// starting from being counted.
  synchronized boolean isOfJob(ProcessHandle child) {
    return child.pid() != watchdog.pid() && !inherited.contains(child);
  }

  /// Whether the job may have got a signal from the watchdog, or may have run without the lock.
  boolean isOverdue() {
    return System.nanoTime() - heldUntil > 0 || timeLeft.get().isZero();
  }

  /// Ends the watchdog, and leaves the job alone.
  synchronized void dismiss() {
    isDismissed = true;
    watchdog.toHandle().destroyForcibly();
  }
}
