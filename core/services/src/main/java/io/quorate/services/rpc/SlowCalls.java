package io.quorate.services.rpc;

import io.quorate.node.Scheduler;
import io.quorate.services.rpc.CallTimer.Phase;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Counts the slow calls of a node, and logs them at a limited rate.
///
/// When a node stalls, all its calls are slow, and the cause need not be among the first that end.
/// So the line that counts the suppressed calls also describes the slowest of them.
public final class SlowCalls {
  private static final int LINES_PER_INTERVAL = 10;
  private static final long INTERVAL_NANOS = 10_000_000_000L;

  /// The limits on the duration of a call. A call is slow if it exceeds one of them.
  ///
  /// @param callNanos the limit for the whole call
  /// @param storeNanos the limit for the time spent reading from the store and applying commands
  public record Thresholds(long callNanos, long storeNanos) {
    public static final Thresholds NEVER = new Thresholds(Long.MAX_VALUE, Long.MAX_VALUE);

    long lowerNanos() {
      return Math.min(callNanos, storeNanos);
    }
  }

  private final Scheduler node;
  private final LongSupplier clock;
  private final Thresholds thresholds;
  private final LongFunction<String> nameOfNode;
  private final Consumer<String> log;
  private long count;
  private long intervalEnd = Long.MIN_VALUE;
  private int lines;
  private long suppressed;
  private long slowestNanos;
  private String slowest = "";

  public SlowCalls(
      Scheduler node,
      Thresholds thresholds,
      LongFunction<String> nameOfNode,
      Consumer<String> log) {
    this.node = node;
    this.clock = node::now;
    this.thresholds = thresholds;
    this.nameOfNode = nameOfNode;
    this.log = log;
  }

  public CallTimer newTimer() {
    return new CallTimer(clock, thresholds);
  }

  /// The number of slow calls, whether or not they were logged.
  public long count() {
    return count;
  }

  /// Counts a call that [CallTimer#stop] has found slow, and logs it unless the log's rate limit is
  /// reached.
  ///
  /// @param call describes the call. It is invoked within this method, or not at all
  public void add(CallTimer timer, Supplier<CallSummary> call) {
    count++;
    long now = node.now();
    if (now >= intervalEnd && suppressed == 0) {
      intervalEnd = now + INTERVAL_NANOS;
      lines = 0;
    }
    if (lines < LINES_PER_INTERVAL) {
      lines++;
      log.accept("slow call: " + describe(timer, call.get()));
      return;
    }
    if (suppressed++ == 0) {
      node.after(intervalEnd - now, this::logSuppressed);
    }
    if (timer.totalNanos() > slowestNanos) {
      slowestNanos = timer.totalNanos();
      slowest = describe(timer, call.get());
    }
  }

  private void logSuppressed() {
    log.accept("slow calls not logged: %s; the slowest: %s".formatted(suppressed, slowest));
    suppressed = 0;
    slowestNanos = 0;
  }

  /// The log text for a slow call. It leaves out the phases that took less than a hundredth of the
  /// call.
  private String describe(CallTimer timer, CallSummary call) {
    var phases = new StringJoiner(", ");
    for (var phase : Phase.values()) {
      if (timer.nanosIn(phase) > timer.totalNanos() / 100) {
        var name = phase.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        var to = phase == Phase.FORWARDED ? " to " + nameOfNode.apply(timer.forwardedTo()) : "";
        boolean hasGroup = phase == Phase.COMMIT && !timer.slowestGroup().isEmpty();
        var in = hasGroup ? " waiting longest for group " + timer.slowestGroup() : "";
        phases.add(name + to + " " + millis(timer.nanosIn(phase)) + in);
      }
    }
    return "%s took %s (%s): %s"
        .formatted(call.method(), millis(timer.totalNanos()), phases, call.describe());
  }

  private static String millis(long nanos) {
    return String.format(Locale.ROOT, "%.1f ms", nanos / 1e6);
  }
}
