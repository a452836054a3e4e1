package io.quorate.bench;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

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
    return new InFlight(inFlight, interval)
        .run(
            goesOn,
            number -> {
              var call = calls.apply(number);
              return () -> send(call);
            });
  }

  private <Q, R> CompletableFuture<?> send(Call<Q, R> call) {
    var options = CallOptions.DEFAULT.withExecutor(MoreExecutors.directExecutor());
    var answer = new CompletableFuture<R>();
    ClientCalls.asyncUnaryCall(
        channel.newCall(call.method, options),
        call.request,
        new StreamObserver<R>() {
          @Override
          public void onNext(R response) {
            answer.complete(response);
          }

          @Override
          public void onError(Throwable e) {
            answer.completeExceptionally(e);
          }

          @Override
          public void onCompleted() {
            if (!answer.isDone()) {
              answer.completeExceptionally(new IllegalStateException("the call has no answer"));
            }
          }
        });
    return answer.thenAccept(call.check);
  }
}
