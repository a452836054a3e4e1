package io.quorate.bench.load;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;

/// Sends calls on a fixed schedule until it is closed, whether or not earlier calls are answered or
/// fail. A stall therefore shows in the percentiles as it would for many independent clients.
public final class PacedCalls implements AutoCloseable {
  /// A call without an answer counts as failed after this time.
  private static final int TIMEOUT_SECONDS = 30;

  /// The results of the calls that were due since the previous [#lap]. Each latency is measured
  /// from the time at which its call was due, and a failed call counts with the time until its
  /// failure.
  public record Lap(
      int calls, int failures, double p50Millis, double p99Millis, double slowestMillis) {}

  private record Outcome(long micros, boolean isFailure) {}

  private final Thread sender;
  private List<CompletableFuture<Outcome>> sent = new ArrayList<>();

  /// Starts to send calls at the given rate.
  ///
  /// @param requests makes the request with a given number, counted from 0
  public PacedCalls(int perSecond, IntFunction<Generator.Request> requests) {
    sender = Thread.ofPlatform().daemon().name("paced").start(() -> send(perSecond, requests));
  }

  private void send(int perSecond, IntFunction<Generator.Request> requests) {
    long start = System.nanoTime();
    for (int number = 0; !Thread.currentThread().isInterrupted(); ) {
      long due = start + number * 1_000_000_000L / perSecond;
      if (System.nanoTime() < due) {
        LockSupport.parkNanos(due - System.nanoTime());
      } else {
        add(
            requests
                .apply(number++)
                .send()
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .handle(
                    (_, error) -> new Outcome((System.nanoTime() - due) / 1_000, error != null)));
      }
    }
  }

  private synchronized void add(CompletableFuture<Outcome> call) {
    sent.add(call);
  }

  private synchronized List<CompletableFuture<Outcome>> takeSent() {
    var taken = sent;
    sent = new ArrayList<>();
    return taken;
  }

  /// Ends the current measurement and begins the next one. Returns the results of the ended
  /// measurement once its open calls have finished.
  public Lap lap() {
    var outcomes = takeSent().stream().map(CompletableFuture::join).toList();
    var micros = outcomes.stream().mapToLong(Outcome::micros).toArray();
    var result = Result.of(micros, 1);
    return new Lap(
        micros.length,
        (int) outcomes.stream().filter(Outcome::isFailure).count(),
        result.p50() / 1e3,
        result.p99() / 1e3,
        Arrays.stream(micros).max().orElse(0) / 1e3);
  }

  @Override
  public void close() {
    sender.interrupt();
  }
}
