package io.quorate.bench.load;

import io.grpc.Channel;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Writers that put random keys until they are closed, each with one put in flight. Unlike
/// [ManyKeys], they continue after a failed put.
public final class Writers implements AutoCloseable {
  public static final int COUNT = 64;

  /// What the writers have seen since the previous [#lap].
  ///
  /// @param pauseMillis the longest time in which no put succeeded
  /// @param slowestMillis the latency of the slowest put
  public record Lap(
      double seconds, double perSecond, double pauseMillis, double slowestMillis, int failures) {}

  private final Thread sender;
  private long lapStart = System.nanoTime();
  private long lastAnswer = lapStart;
  private long answers;
  private long pause;
  private long slowest;
  private int failures;

  public Writers(Channel channel) {
    this(channel, COUNT, Duration.ZERO);
  }

  /// Starts `count` writers.
  ///
  /// @param rest the pause before each put
  public Writers(Channel channel, int count, Duration rest) {
    sender = Thread.ofPlatform().daemon().name("writers").start(() -> send(channel, count, rest));
  }

  private void send(Channel channel, int count, Duration rest) {
    var random = new Random(42);
    try {
      new Generator(count)
          .run(
              _ -> true,
              _ ->
                  () -> {
                    LockSupport.parkNanos(rest.toNanos());
                    long sent = System.nanoTime();
                    return ManyKeys.put(random.nextInt(ManyKeys.KEYS))
                        .send(channel)
                        .orTimeout(30, TimeUnit.SECONDS)
                        .handle((_, error) -> onEnd(sent, error == null));
                  });
    } catch (InterruptedException e) {
      // The interrupt means that the writers have been closed.
    }
  }

  private synchronized boolean onEnd(long sent, boolean isAnswered) {
    if (!isAnswered) {
      failures++;
      return false;
    }
    long now = System.nanoTime();
    answers++;
    pause = Math.max(pause, now - lastAnswer);
    slowest = Math.max(slowest, now - sent);
    lastAnswer = now;
    return true;
  }

  /// Ends a measurement, and begins the next one.
  public synchronized Lap lap() {
    long now = System.nanoTime();
    double seconds = (now - lapStart) / 1e9;
    double longest = Math.max(pause, now - lastAnswer) / 1e6;
    var lap = new Lap(seconds, answers / seconds, longest, slowest / 1e6, failures);
    lapStart = now;
    answers = 0;
    pause = 0;
    slowest = 0;
    failures = 0;
    return lap;
  }

  @Override
  public void close() {
    sender.interrupt();
  }
}
