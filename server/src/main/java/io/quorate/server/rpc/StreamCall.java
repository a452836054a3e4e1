package io.quorate.server.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Prices;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A call whose requests or responses are streams.
final class StreamCall extends ServerCall.Listener<InputStream> implements StreamRpc.Responses {
  /// An observer of a call's requests and responses, and of its end.
  interface Tap {
    Tap NONE = new Tap() {};

    default void onRequest(Bytes message) {}

    default void onResponse(Bytes message) {}

    default void onEnd() {}
  }

  /// After this many events in a row, the next one is postponed to a later task. One read from a
  /// socket can bring tens of thousands of requests, and the loop serves other sockets only between
  /// tasks.
  private static final int MAX_IMMEDIATE = 8;

  /// One task handles up to this many postponed events, so that their responses share a system
  /// call.
  private static final int MAX_POSTPONED_AT_ONCE = 64;

  /// A client counts as keeping up while fewer than this many bytes wait for it.
  private static final int WINDOW_BYTES = 256 << 10;

  private final ServerCall<InputStream, Response> call;
  private final CallHead head;
  private final RpcCounters.Method counter;
  private final Executor node;
  private final Executor loop;
  private final OpenCalls open;
  private final Charge charge;

  private StreamRpc.@Nullable Requests requests;
  private Tap tap = Tap.NONE;
  private final Metadata trailers = new Metadata();
  private boolean hasRequest;
  private boolean hasAskedForRequest;
  private boolean hasSentHeaders;
  private boolean over;
  private boolean hasLeft;

  /// The bytes of the responses that have filled gRPC's outbound buffer since that buffer was last
  /// nearly empty. They count as unread by the client.
  private long unreadBytes;

  /// Whether gRPC is being asked for a request. It may deliver a buffered one within that call.
  private boolean isAsking;

  /// The events that wait for a later task. Further events have to follow them.
  private final ArrayDeque<Runnable> postponed = new ArrayDeque<>(1);

  /// The number of events that were handled immediately since an event was last postponed to a
  /// later task.
  private int immediate;

  /// Creates the server's side of a streaming call.
  ///
  /// @param node runs the handlers at once; a stopped node runs none
  /// @param loop runs a task on the node loop, after the current one
  StreamCall(
      ServerCall<InputStream, Response> call,
      CallHead head,
      RpcCounters.Method counter,
      Executor node,
      Executor loop,
      OpenCalls open,
      Function<Runnable, Charge> openCharge) {
    this.call = call;
    this.head = head;
    this.counter = counter;
    this.node = node;
    this.loop = loop;
    this.open = open;
    this.charge = openCharge.apply(() -> end(RpcError.of(Failure.EVICTED)));
  }

  StreamCall open(StreamRpc rpc, Rpc.Metadata metadata, Tap itsTap) {
    tap = itsTap;
    call.setOnReadyThreshold(Prices.SMALL_RESPONSE_BYTES);
    if (!open.refuses(this)) {
      open.onOpened(this);
      node.execute(() -> requests = rpc.open(metadata, this));
      sendHeadersIfAccepted();
    }
    return this;
  }

  /// Sends the headers early, because some clients of a bidirectional stream wait for them before
  /// they send a message. A refused call gets none, because gRPC's clients do not retry a call once
  /// they have its headers.
  private void sendHeadersIfAccepted() {
    if (hasAskedForRequest && requests != null && !counter.takesOneRequest()) {
      sendHeaders();
    }
  }

  private void sendHeaders() {
    if (!hasSentHeaders && !over) {
      hasSentHeaders = true;
      call.sendHeaders(new Metadata());
    }
  }

  private void tell(Consumer<StreamRpc.Requests> event) {
    var receiver = requests;
    if (over || receiver == null) {
      return;
    } else if (!isAsking && postponed.isEmpty() && ++immediate <= MAX_IMMEDIATE) {
      node.execute(() -> event.accept(receiver));
      return;
    }
    immediate = 0;
    postponed.addLast(() -> event.accept(receiver));
    if (postponed.size() == 1) {
      loop.execute(this::tellPostponed);
    }
  }

  /// Handles the postponed events. Each stays in the queue while it is handled, so the events that
  /// it causes are queued without a new task.
  private void tellPostponed() {
    for (int i = 0; i < MAX_POSTPONED_AT_ONCE && !over && !postponed.isEmpty(); i++) {
      node.execute(postponed.getFirst());
      postponed.removeFirst();
    }
    if (over) {
      postponed.clear();
    } else if (!postponed.isEmpty()) {
      loop.execute(this::tellPostponed);
    }
  }

  /// Tells the handler that the call is cancelled. The postponed events are dropped, because the
  /// call is over before their task runs.
  private void tellCancel() {
    var receiver = requests;
    if (over || receiver == null) {
      return;
    } else if (isAsking) {
      loop.execute(() -> node.execute(receiver::onCancel));
    } else {
      node.execute(receiver::onCancel);
    }
  }

  @Override
  public void onMessage(InputStream stream) {
    Bytes message;
    try {
      message = BytesMarshaller.INSTANCE.parse(stream);
    } catch (StatusRuntimeException e) {
      end(e.getStatus());
      return;
    }
    hasRequest = true;
    counter.countReceived(message.length());
    tap.onRequest(message);
    tell(to -> to.onRequest(message));
  }

  @Override
  public void onHalfClose() {
    if (!hasRequest && counter.takesOneRequest()) {
      end(Statuses.NO_REQUEST);
    } else {
      tell(StreamRpc.Requests::onEnd);
    }
  }

  @Override
  public void onCancel() {
    if (!over) {
      tellCancel();
      over(head.codeOfCancel());
    }
    onComplete();
  }

  /// Called when the last responses have been sent or discarded.
  @Override
  public void onComplete() {
    if (!hasLeft) {
      hasLeft = true;
      taken();
      charge.release();
    }
  }

  @Override
  public void onReady() {
    boolean wasBehind = !isReady();
    taken();
    if (wasBehind) {
      tell(StreamRpc.Requests::onReady);
    }
  }

  @Override
  public void requestNext() {
    if (!over) {
      hasAskedForRequest = true;
      sendHeadersIfAccepted();
      isAsking = true;
      try {
        call.request(1);
      } finally {
        isAsking = false;
      }
    }
  }

  private void taken() {
    charge.addUnread(-unreadBytes);
    unreadBytes = 0;
  }

  @Override
  public boolean isReady() {
    return !over && unreadBytes < WINDOW_BYTES;
  }

  @Override
  public void send(Bytes response) {
    if (!over) {
      sendHeaders();
      tap.onResponse(response);
      call.sendMessage(Response.of(response));
      if (!call.isReady()) {
        unreadBytes += response.length();
        charge.addUnread(response.length());
      }
      counter.countSent(response.length());
    }
  }

  @Override
  public Charge charge() {
    return charge;
  }

  @Override
  public void metadata(String key, String value) {
    trailers.put(MetadataKeys.named(key), value);
  }

  @Override
  public void complete() {
    close(Status.OK);
  }

  @Override
  public void fail(RpcError why) {
    if (!over) {
      close(Statuses.of(why, this));
    }
  }

  /// Ends the call from the server's side.
  void end(RpcError why) {
    tellCancel();
    fail(why);
  }

  private void end(Status status) {
    tellCancel();
    close(status);
  }

  private void close(Status status) {
    if (!over) {
      over(status.getCode());
      call.close(status, trailers);
    }
  }

  private void over(Status.Code code) {
    over = true;
    tap.onEnd();
    tap = Tap.NONE;

    counter.countHandled(code, System.nanoTime() - head.arrivedAt());
    open.onClosed(this);
  }
}
