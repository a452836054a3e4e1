package io.quorate.client.shell;

import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.client.core.Transport;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One call on a gRPC channel, which also tells whether its request is still leaving, and when
/// parts of a response arrive. gRPC runs its callbacks on the client's loop.
final class GrpcCall<Q, A> extends ClientCall.Listener<A> implements Transport.Sender<Q> {
  /// A response up to this size reports no progress.
  private static final int SMALL_BYTES = 8 << 10;

  private final Channel channel;
  private final MethodDescriptor<Q, A> method;
  private final Metadata headers;
  private final Executor loop;
  private final Transport.Receiver<A> receiver;
  private final Consumer<ClientCall<?, ?>> onReached;
  private final BiConsumer<Status, Metadata> onEnd;
  private @Nullable ClientCall<Q, A> call;
  private int requestedEarly;
  private volatile boolean isSending;

  /// Creates a call. A unary call starts with its request, and any other one at once.
  ///
  /// @param onReached gets the call as soon as the node has sent anything for it
  GrpcCall(
      Channel channel,
      MethodDescriptor<Q, A> method,
      Metadata headers,
      Executor loop,
      Transport.Receiver<A> receiver,
      Consumer<ClientCall<?, ?>> onReached,
      BiConsumer<Status, Metadata> onEnd) {
    this.channel = channel;
    this.method = method;
    this.headers = headers;
    this.loop = loop;
    this.receiver = receiver;
    this.onReached = onReached;
    this.onEnd = onEnd;
    if (method.getType() != MethodDescriptor.MethodType.UNARY) {
      started();
    }
  }

  private ClientCall<Q, A> started() {
    if (call != null) {
      return call;
    }
    // gRPC reports that a request has left only to a call that may send further requests.
    var used =
        isSending
            ? method.toBuilder().setType(MethodDescriptor.MethodType.CLIENT_STREAMING).build()
            : method;
    var begun = channel.newCall(used, CallOptions.DEFAULT.withStreamTracerFactory(new Tracers()));
    call = begun;
    begun.start(this, headers);
    if (requestedEarly > 0) {
      begun.request(requestedEarly);
    }
    return begun;
  }

  @Override
  public void send(Q request) {
    isSending |=
        call == null && ((MessageLite) request).getSerializedSize() > Transport.LARGE_BYTES;
    started().sendMessage(request);
  }

  @Override
  public boolean isSending() {
    return isSending;
  }

  @Override
  public void halfClose() {
    started().halfClose();
  }

  @Override
  public void requestNext() {
    if (call == null) {
      requestedEarly++;
    } else {
      call.request(1);
    }
  }

  @Override
  public void cancel() {
    started().cancel("closed by the client", null);
  }

  @Override
  public void onReady() {
    isSending = false;
  }

  @Override
  public void onHeaders(Metadata received) {
    onReached.accept(started());
  }

  @Override
  public void onMessage(A response) {
    loop.execute(() -> receiver.onResponse(response));
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    onReached.accept(started());
    onEnd.accept(status, trailers);
  }

  private final class Tracers extends ClientStreamTracer.Factory {
    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata sent) {
      return new ClientStreamTracer() {
        private long arrived;

        @Override
        public void inboundMessage(int number) {
          arrived = 0;
        }

        @Override
        public void inboundWireSize(long bytes) {
          arrived += bytes;
          if (arrived > SMALL_BYTES) {
            loop.execute(receiver::onProgress);
          }
        }
      };
    }
  }
}
