package io.quorate.server.rpc;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.quorate.base.accounts.Prices;
import java.util.concurrent.atomic.AtomicLong;

/// Counts the calls of the services that gRPC itself provides: health and reflection. They never
/// reach the node loop, so their memory counts as that of their connection.
final class LibraryCalls implements ServerInterceptor {
  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> service) {
    var connection = CallOrigin.of(call.getAttributes()).connection();

    if (connection == null) {
      return service.startCall(call, headers);
    }
    var request =
        new ArrivingRequest(connection, why -> call.close(Statuses.of(why), new Metadata()));
    request.controlBy(
        requireNonNull(call.getAttributes().get(FirstBytes.MESSAGES)).follow(request, true));
    connection.count(Prices.STREAM_BYTES);
    call.setOnReadyThreshold(Prices.SMALL_RESPONSE_BYTES);

    // The counter is atomic, because the health service also sends from other threads.
    var unread = new AtomicLong();
    var counting =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void sendMessage(A response) {
            super.sendMessage(response);
            if (!isReady() && !isCancelled() && response instanceof MessageLite message) {
              unread.addAndGet(message.getSerializedSize());
              connection.count(message.getSerializedSize());
            }
          }
        };
    return new SimpleForwardingServerCallListener<>(service.startCall(counting, headers)) {
      @Override
      public void onReady() {
        connection.count(-unread.getAndSet(0));
        super.onReady();
      }

      @Override
      public void onCancel() {
        connection.count(-unread.getAndSet(0) - Prices.STREAM_BYTES);
        super.onCancel();
      }

      @Override
      public void onComplete() {
        connection.count(-unread.getAndSet(0) - Prices.STREAM_BYTES);
        super.onComplete();
      }
    };
  }
}
