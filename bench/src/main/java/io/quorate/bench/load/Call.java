package io.quorate.bench.load;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A unary call of grpc-java.
///
/// @param check throws if the answer is wrong, which ends the measurement
public record Call<Q, R>(MethodDescriptor<Q, R> method, Q request, Consumer<R> check) {
  public Call(MethodDescriptor<Q, R> method, Q request) {
    this(method, request, _ -> {});
  }

  public CompletableFuture<?> send(Channel channel) {
    var options = CallOptions.DEFAULT.withExecutor(MoreExecutors.directExecutor());
    var answer = new CompletableFuture<R>();
    ClientCalls.asyncUnaryCall(
        channel.newCall(method, options),
        request,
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
    return answer.thenAccept(check);
  }
}
