package io.quorate.server.rpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.InputStream;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Takes the place of a gRPC call for a client that arrives in another way, so that it reaches the
/// same handlers. It keeps gRPC's rules for demand, readiness and the end of a call. One thread
/// uses it.
///
/// Like gRPC, a subclass must not call the handler from within one of the handler's own calls.
public abstract class ImitatedCall extends ServerCall<InputStream, Response> {
  private final MethodDescriptor<InputStream, Response> method;

  /// The call's handler. It is null before the call starts, and after the handler has been told
  /// that the call has ended.
  private @Nullable Listener<InputStream> handler;

  private int demand;
  private boolean isHalfClosed;
  private boolean isClosed;
  private boolean isCancelled;

  protected ImitatedCall(MethodDescriptor<InputStream, Response> method) {
    this.method = method;
  }

  /// Called when the handler has asked for more requests.
  protected abstract void onDemand();

  protected abstract void send(Response response);

  /// Whether the client has read enough of the responses for the handler to send more.
  protected abstract boolean hasRoom();

  /// Called when the handler has ended the call. [#complete] or [#cancel] should follow later.
  protected abstract void onClose(Status status, Metadata trailers);

  // The methods below pass the client's events to the handler.

  public final void start(
      Function<ServerCall<InputStream, Response>, Listener<InputStream>> starter) {
    handler = starter.apply(this);
  }

  /// Whether the handler has started, and has not yet been told that the call has ended.
  public final boolean hasHandler() {
    return handler != null;
  }

  /// Whether the call is closed, so that it accepts no further request or response.
  public final boolean isClosed() {
    return isClosed;
  }

  public final boolean wantsRequest() {
    return handler != null && !isClosed && demand > 0;
  }

  /// Passes a request to the handler, which must have asked for it.
  public final void pass(InputStream request) {
    demand--;
    if (handler != null && !isClosed) {
      handler.onMessage(request);
    }
  }

  /// Tells the handler that no further request follows. This has an effect only the first time that
  /// it is called after [#start].
  public final void halfClose() {
    if (handler != null && !isClosed && !isHalfClosed) {
      isHalfClosed = true;
      handler.onHalfClose();
    }
  }

  /// Tells the handler that it may send more, after the client has read responses.
  public final void onResponsesRead() {
    if (handler != null && isReady()) {
      handler.onReady();
    }
  }

  public final void cancel() {
    isCancelled = true;
    end(Listener::onCancel);
  }

  public final void complete() {
    end(Listener::onComplete);
  }

  private void end(Consumer<Listener<InputStream>> event) {
    isClosed = true;
    var ended = handler;
    handler = null;
    if (ended != null) {
      event.accept(ended);
    }
  }

  // The methods below are called by the handler.

  @Override
  public final void request(int count) {
    demand += count;
    onDemand();
  }

  @Override
  public void sendHeaders(Metadata headers) {}

  @Override
  public final void sendMessage(Response response) {
    if (!isClosed) {
      send(response);
    }
  }

  @Override
  public final boolean isReady() {
    return !isClosed && hasRoom();
  }

  @Override
  public final void close(Status status, Metadata trailers) {
    if (!isClosed) {
      isClosed = true;
      onClose(status, trailers);
    }
  }

  @Override
  public boolean isCancelled() {
    return isCancelled;
  }

  @Override
  public final MethodDescriptor<InputStream, Response> getMethodDescriptor() {
    return method;
  }
}
