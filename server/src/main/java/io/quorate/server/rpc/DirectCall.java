package io.quorate.server.rpc;

import static java.util.Objects.requireNonNull;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.quorate.api.errors.Failure;
import io.quorate.base.Bytes;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A call at a [DirectPort]. The client's events become tasks of the node loop, where this object
/// takes the place of a gRPC call.
public final class DirectCall {
  private final Executor node;
  private final int maxMessageBytes;
  private final DirectPort.Listener listener;
  private final Consumer<DirectCall> onEnd;
  private final AtomicBoolean isReported = new AtomicBoolean();

  /// The bytes of responses that the client has not taken yet.
  private final AtomicLong unread = new AtomicLong();

  /// The flow-control window for responses: the handler sends no more while this many bytes are
  /// unread.
  private volatile long window = Long.MAX_VALUE;

  // The following fields are used only on the node loop.
  private final Deque<Bytes> requests = new ArrayDeque<>(2);
  private @Nullable OnNodeLoop call;
  private boolean hasLastRequest;

  DirectCall(
      Executor node,
      int maxMessageBytes,
      DirectPort.Listener listener,
      Consumer<DirectCall> onEnd) {
    this.node = node;
    this.maxMessageBytes = maxMessageBytes;
    this.listener = listener;
    this.onEnd = onEnd;
  }

  void start(ServerMethodDefinition<InputStream, Response> method, Metadata headers) {
    toNode(() -> {
      call = new OnNodeLoop(method.getMethodDescriptor());
      call.start(started -> method.getServerCallHandler().startCall(started, headers));
    });
  }

  /// Sends a request of this call to the node.
  ///
  /// @param request the encoded request, which must not be changed afterwards
  public void send(byte[] request) {
    if (request.length > maxMessageBytes) {
      var text =
          "%s %s: %s".formatted(Failure.MESSAGE_TOO_LARGE.text(), maxMessageBytes, request.length);
      abort(Status.RESOURCE_EXHAUSTED.withDescription(text));
      return;
    }
    toNode(() -> {
      requests.addLast(Bytes.of(request));
      deliver();
    });
  }

  /// Tells the node that no further request follows.
  public void halfClose() {
    toNode(() -> {
      hasLastRequest = true;
      deliver();
    });
  }

  /// Reports that the client has consumed a response of the given size.
  public void onTaken(int bytes) {
    long left = unread.addAndGet(-bytes);
    if (left < window && left + bytes >= window) {
      toNode(() -> requireNonNull(call).onResponsesRead());
    }
  }

  public void cancel() {
    abort(Status.CANCELLED);
  }

  private void abort(Status why) {
    report(why, new Metadata());
    toNode(() -> {
      if (call != null && !call.isClosed()) {
        call.cancel();
      }
    });
  }

  /// Runs an event of this call, such as a request, on the node loop. If the handler throws, the
  /// call ends, as it does in gRPC.
  private void toNode(Runnable event) {
    try {
      node.execute(() -> {
        try {
          event.run();
        } catch (RuntimeException e) {
          abort(Status.UNKNOWN);
          throw e;
        }
      });
    } catch (RejectedExecutionException e) {
      report(DirectPort.STOPPED, new Metadata());
    }
  }

  private void deliver() {
    if (call == null) {
      return; // The port has refused the call, so there is no handler to deliver to.
    }
    while (call.wantsRequest() && !requests.isEmpty()) {
      call.pass(BytesMarshaller.INSTANCE.stream(requests.removeFirst()));
    }
    if (hasLastRequest && requests.isEmpty()) {
      call.halfClose();
    }
  }

  /// Tells the client that the call has ended. Any thread may call it.
  void report(Status status, Metadata trailers) {
    if (!isReported.getAndSet(true)) {
      onEnd.accept(this);
      var values = new TreeMap<String, String>();
      trailers
          .keys()
          .forEach(key -> values.put(key, requireNonNull(trailers.get(MetadataKeys.named(key)))));
      var text = Objects.requireNonNullElse(status.getDescription(), status.getCode().name());
      listener.onClose(status.getCode().value(), text, values);
    }
  }

  private final class OnNodeLoop extends ImitatedCall {

    OnNodeLoop(MethodDescriptor<InputStream, Response> method) {
      super(method);
    }

    @Override
    protected void onDemand() {
      if (!requests.isEmpty()) {
        toNode(DirectCall.this::deliver);
      }
    }

    @Override
    protected void send(Response response) {
      if (!isReported.get()) {
        unread.addAndGet(response.length());
        listener.onResponse(response.joined().toArray());
      }
    }

    @Override
    public void setOnReadyThreshold(int bytes) {
      window = bytes;
    }

    @Override
    protected boolean hasRoom() {
      return unread.get() < window;
    }

    @Override
    protected void onClose(Status status, Metadata trailers) {
      report(status, trailers);
      toNode(this::complete);
    }

    @Override
    public boolean isCancelled() {
      return isReported.get();
    }
  }
}
