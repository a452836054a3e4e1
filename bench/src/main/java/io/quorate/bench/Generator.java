package io.quorate.bench;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Sends requests with grpc-java, and measures their latency. All systems get this generator. Its
/// CPU time is not counted, but it shares the machine.
///
/// @param inFlight the most requests without an answer
/// @param interval the time from one request to the next; zero for no wait
record Generator(Channel channel, int inFlight, Duration interval) {
  /// @param check throws if the answer is wrong, which ends the measurement
  record Call<Q, R>(MethodDescriptor<Q, R> method, Q request, Consumer<R> check) {
    Call(MethodDescriptor<Q, R> method, Q request) {
      this(method, request, _ -> {});
    }
  }

  /// A generator that sends the next request as soon as one is answered.
  Generator(Channel channel, int inFlight) {
    this(channel, inFlight, Duration.ZERO);
  }

  /// A condition for [#run] that holds from now until the time has passed.
  static IntPredicate during(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    return _ -> System.nanoTime() < end;
  }

  /// Returns once all calls are answered.
  ///
  /// @param goesOn tells from the number of calls so far whether to make another
  /// @param calls makes the call with a number, from 0 on
  Load.Result run(IntPredicate goesOn, IntFunction<Call<?, ?>> calls) throws InterruptedException {
    var run = new Run();
    long start = System.nanoTime();
    for (int number = 0; goesOn.test(number) && run.failure.get() == null; number++) {
      long due = start + number * interval.toNanos();
      while (System.nanoTime() < due) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      run.permits.acquire();
      run.send(calls.apply(number));
    }
    run.permits.acquire(inFlight);
    if (run.failure.get() != null) {
      throw new IllegalStateException("a call failed", run.failure.get());
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    return Load.of(run.micros.build().toArray(), seconds);
  }

  private final class Run {
    private final Semaphore permits = new Semaphore(inFlight);
    private final LongStream.Builder micros = LongStream.builder();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    private synchronized void onAnswer(long nanos) {
      micros.add(nanos / 1_000);
    }

    private <Q, R> void send(Call<Q, R> call) {
      var options = CallOptions.DEFAULT.withExecutor(MoreExecutors.directExecutor());
      long sent = System.nanoTime();
      ClientCalls.asyncUnaryCall(
          channel.newCall(call.method, options),
          call.request,
          new StreamObserver<R>() {
            @Override
            public void onNext(R response) {
              onAnswer(System.nanoTime() - sent);
              try {
                call.check.accept(response);
              } catch (RuntimeException e) {
                failure.compareAndSet(null, e);
              }
            }

            @Override
            public void onError(Throwable e) {
              failure.compareAndSet(null, e);
              permits.release();
            }

            @Override
            public void onCompleted() {
              permits.release();
            }
          });
    }
  }
}
