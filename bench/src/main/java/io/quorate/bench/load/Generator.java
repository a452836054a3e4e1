package io.quorate.bench.load;

import io.grpc.Channel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A load generator that keeps requests of any client in flight, and measures their rate and
/// latency. All systems get the same generator. Its CPU time is not counted, but it shares the
/// machine with the servers.
///
/// @param limit the most requests without an answer
/// @param interval the time from one request to the next; zero for no wait
public record Generator(int limit, Duration interval) {
  private static final int PATIENCE_MINUTES = 10;

  /// A prepared request. Its latency runs from [#send] until the future completes.
  public interface Request {
    CompletableFuture<?> send();
  }

  /// Creates a generator that sends the next request as soon as one is answered.
  public Generator(int limit) {
    this(limit, Duration.ZERO);
  }

  /// A condition for [#run] that holds from now until the time has passed.
  public static IntPredicate during(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    return _ -> System.nanoTime() < end;
  }

  /// Repeats a blocking request for some time, in each of several threads.
  ///
  /// @param request makes one request, given the number of its thread
  public static Result inThreads(int threads, Duration time, IntConsumer request) {
    long start = System.nanoTime();
    var goesOn = during(time);
    try (var pool = Executors.newFixedThreadPool(threads)) {
      var running =
          IntStream.range(0, threads)
              .mapToObj(thread ->
                  CompletableFuture.supplyAsync(
                      () -> {
                        var micros = LongStream.builder();
                        while (goesOn.test(0)) {
                          long sent = System.nanoTime();
                          request.accept(thread);
                          micros.add((System.nanoTime() - sent) / 1_000);
                        }
                        return micros.build();
                      },
                      pool))
              .toList();
      var all = running.stream().flatMapToLong(CompletableFuture::join).toArray();
      return Result.of(all, (System.nanoTime() - start) / 1e9);
    }
  }

  /// Sends gRPC calls on a channel, in the way that [#run] sends requests.
  public Result call(Channel channel, IntPredicate goesOn, IntFunction<Call<?, ?>> calls)
      throws InterruptedException {
    return run(
        goesOn,
        number -> {
          var call = calls.apply(number);
          return () -> call.send(channel);
        });
  }

  /// Sends requests for as long as `goesOn` holds, and returns once all of them are answered. A
  /// failed request ends the measurement.
  ///
  /// @param goesOn decides from the number of requests so far whether to send another
  /// @param requests makes the request with a given number, counted from 0
  public Result run(IntPredicate goesOn, IntFunction<Request> requests)
      throws InterruptedException {
    var run = new Run();
    long start = System.nanoTime();
    for (int number = 0; goesOn.test(number) && run.failure.get() == null; number++) {
      long due = start + number * interval.toNanos();
      while (System.nanoTime() < due) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      run.acquire(1);
      run.send(requests.apply(number));
    }
    run.acquire(limit);
    if (run.failure.get() != null) {
      throw new IllegalStateException("a call failed", run.failure.get());
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    return Result.of(run.micros.build().toArray(), seconds);
  }

  private final class Run {
    private final Semaphore permits = new Semaphore(limit);
    private final LongStream.Builder micros = LongStream.builder();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    private void acquire(int count) throws InterruptedException {
      if (!permits.tryAcquire(count, PATIENCE_MINUTES, TimeUnit.MINUTES)) {
        throw new IllegalStateException(
            "a call has no answer after %s minutes".formatted(PATIENCE_MINUTES), failure.get());
      }
    }

    private void send(Request request) {
      long sent = System.nanoTime();
      var _ = request.send().whenComplete((_, error) -> onEnd(System.nanoTime() - sent, error));
    }

    private void onEnd(long nanos, @Nullable Throwable error) {
      if (error != null) {
        failure.compareAndSet(null, error);
      }
      synchronized (this) {
        micros.add(nanos / 1_000);
      }
      permits.release();
    }
  }
}
