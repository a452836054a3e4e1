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
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Starts a [Watchdog], and keeps telling it for how long the lock is held.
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

  private final Supplier<Duration> timeLeft;
  private final Process watchdog;
  private volatile long heldUntil;

  /// Starts the watchdog process for a job that is about to run.
  ///
  /// @param environment the environment of the job, which gets a variable that marks the job's
  ///   processes
  /// @param timeLeft for how long the lock is certainly held
  /// @param isTerminated whether the job has got SIGTERM
  /// @param onNoTimeLeft stops the job, on a thread of its own
  WatchdogLink(
      Map<String, String> environment,
      Duration grace,
      Supplier<Duration> timeLeft,
      BooleanSupplier isTerminated,
      Runnable onNoTimeLeft)
      throws IOException {
    this.timeLeft = timeLeft;
    heldUntil = System.nanoTime() + timeLeft.get().toNanos();
    var id = UUID.randomUUID().toString();
    environment.put(MARK, id);
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var command = new ArrayList<>(List.of("/bin/sh", "-c", SHIELD, java));
    command.addAll(SMALL_JVM);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Watchdog.class.getName()));
    var self = ProcessHandle.current();
    List.of(MARK + "=" + id, grace.toNanos(), heldUntil, self.pid())
        .forEach(each -> command.add(each.toString()));
    self.descendants().forEach(other -> command.add(Long.toString(other.pid())));
    var builder =
        new ProcessBuilder(command)
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.INHERIT);
    JVM_VARIABLES.forEach(builder.environment()::remove);
    watchdog = builder.start();
    Thread.ofPlatform()
        .daemon()
        .name("quorate-watchdog")
        .start(() -> report(grace.toNanos() / 4, isTerminated, onNoTimeLeft));
  }

  private void report(long intervalNanos, BooleanSupplier isTerminated, Runnable onNoTimeLeft) {
    try (var out = new DataOutputStream(watchdog.getOutputStream())) {
      while (true) {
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
        LockSupport.parkNanos(intervalNanos);
      }
    } catch (IOException e) {
      // The write has failed because the watchdog has ended.
    }
  }

  /// Whether the job may have got a signal from the watchdog, or may have run without the lock.
  boolean isOverdue() {
    return System.nanoTime() - heldUntil > 0 || timeLeft.get().isZero();
  }

  /// Ends the watchdog, and leaves the job alone.
  void dismiss() {
    watchdog.toHandle().destroyForcibly();
  }
}
