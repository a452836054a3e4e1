package io.quorate.server.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.quorate.base.accounts.Charge;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.function.Function;
import java.util.function.Supplier;

/// A call whose connection is on a client loop. Its two halves share no mutable state, and talk
/// through the mailboxes of that loop.
///
/// Both directions have a window, so that no message waits for a round trip between the loops. The
/// receiving half returns credit whenever it has passed on half a window.
final class CrossingCall {
  /// The window for requests. One request of any size may exceed it.
  private static final int READ_AHEAD_BYTES = 32 << 10;

  /// The bytes that each request counts against the window, in addition to its own size.
  private static final int REQUEST_OVERHEAD = 100;

  private final ClientLoops.Link link;
  private final ServerCall<InputStream, Response> call;
  private final Supplier<Charge> openCharge;
  private final OnClientLoop client = new OnClientLoop();
  private final OnNodeLoop node;

  private record Request(InputStream message, int bytes) {}

  /// Creates both halves of a call.
  ///
  /// @param openCharge opens the charge that counts the memory of the requests that wait on the
  ///   node loop
  CrossingCall(
      ClientLoops.Link link, ServerCall<InputStream, Response> call, Supplier<Charge> openCharge) {
    this.link = link;
    this.call = call;
    this.openCharge = openCharge;
    this.node = new OnNodeLoop();
  }

  /// Starts the call, and returns its gRPC listener. Called on the client loop.
  ///
  /// @param handler starts the call on the node loop
  ServerCall.Listener<InputStream> start(
      Function<ServerCall<InputStream, Response>, ServerCall.Listener<InputStream>> handler) {
    toNode(() -> node.start(handler), 0);
    call.request(1);
    return client;
  }

  /// Posts an event of this call, such as a request, to the node loop. If the handler throws, the
  /// call ends, as it does in gRPC.
  private void toNode(Runnable event, int bytes) {
    Runnable guarded =
        () -> {
          try {
            event.run();
          } catch (RuntimeException e) {
            node.close(Status.UNKNOWN, new Metadata());
            throw e;
          }
        };
    link.toNode().post(guarded, bytes);
  }

  /// The half of the call that runs on the client loop, where it receives gRPC's events from the
  /// connection.
  private final class OnClientLoop extends ServerCall.Listener<InputStream> {
    /// The bytes of requests for which the node loop has not returned credit yet.
    private long requestBytes;

    /// The bytes of responses for which no credit has been returned to the node loop yet.
    private long responseBytes;

    private long responseWindow = Long.MAX_VALUE;

    @Override
    public void onMessage(InputStream stream) {
      var message = BytesMarshaller.detached(stream);
      var request = new Request(message, REQUEST_OVERHEAD + message.available());
      toNode(() -> node.onRequest(request), request.bytes);
      requestBytes += request.bytes;
      if (requestBytes < READ_AHEAD_BYTES) {
        call.request(1);
      }
    }

    void onRequestsTaken(long bytes) {
      boolean wasPaused = requestBytes >= READ_AHEAD_BYTES;
      requestBytes -= bytes;
      if (wasPaused && requestBytes < READ_AHEAD_BYTES) {
        call.request(1);
      }
    }

    @Override
    public void onHalfClose() {
      toNode(node::onHalfClose, 0);
    }

    @Override
    public void onCancel() {
      link.toNode().post(node::onCancel);
    }

    @Override
    public void onComplete() {
      link.toNode().post(node::onComplete);
    }

    void setResponseWindow(int bytes) {
      responseWindow = bytes;
      call.setOnReadyThreshold(bytes / 2);
    }

    void send(Response response) {
      call.sendMessage(response);
      responseBytes += response.length();
      onReady();
    }

    @Override
    public void onReady() {
      if (responseBytes >= responseWindow / 2 && call.isReady()) {
        long bytes = responseBytes;
        responseBytes = 0;
        toNode(() -> node.onResponsesTaken(bytes), 0);
      }
    }
  }

  /// The half of the call that runs on the node loop, where the handler uses it in place of the
  /// gRPC call.
  private final class OnNodeLoop extends ImitatedCall {

    /// Requests that the handler has not asked for yet.
    private final ArrayDeque<Request> waiting = new ArrayDeque<>(2);

    private long waitingBytes;
    private Charge charge = Charge.NONE;
    private long countedBytes;
    private long takenBytes;
    private boolean hasLastRequest;
    private boolean isDelivering;

    private long responseBytes;
    private long responseWindow = Long.MAX_VALUE;

    OnNodeLoop() {
      super(call.getMethodDescriptor());
    }

    void onRequest(Request request) {
      if (!isClosed()) {
        waiting.add(request);
        waitingBytes += request.bytes;
        deliver();
      }
    }

    void onHalfClose() {
      hasLastRequest = true;
      deliver();
    }

    private void deliver() {
      isDelivering = true;
      try {
        while (wantsRequest() && !waiting.isEmpty()) {
          var request = waiting.remove();
          waitingBytes -= request.bytes;
          takenBytes += request.bytes;
          pass(request.message);
        }
        if (hasLastRequest && waiting.isEmpty()) {
          halfClose();
        }
      } finally {
        isDelivering = false;
      }
      countWaiting();
      if (takenBytes >= READ_AHEAD_BYTES / 2 && !isClosed()) {
        long bytes = takenBytes;
        takenBytes = 0;
        link.toClient().post(() -> client.onRequestsTaken(bytes));
      }
    }

    private void countWaiting() {
      if (countedBytes == 0 && waitingBytes > 0) {
        charge = openCharge.get();
      }
      charge.add(waitingBytes - countedBytes);
      if (countedBytes > 0 && waitingBytes == 0) {
        charge.release();
      }
      countedBytes = waitingBytes;
    }

    void onResponsesTaken(long bytes) {
      boolean wasReady = isReady();
      responseBytes -= bytes;
      if (!wasReady) {
        onResponsesRead();
      }
    }

    void onCancel() {
      dropRequests();
      cancel();
    }

    void onComplete() {
      dropRequests();
      complete();
    }

    private void dropRequests() {
      waiting.clear();
      waitingBytes = 0;
      countWaiting();
    }

    @Override
    protected void onDemand() {
      if (!isDelivering && !waiting.isEmpty()) {
        link.node().execute(this::deliver);
      }
    }

    @Override
    public void sendHeaders(Metadata headers) {
      if (!isClosed()) {
        link.toClient().post(() -> call.sendHeaders(headers));
      }
    }

    @Override
    protected void send(Response response) {
      responseBytes += response.length();
      link.toClient().post(() -> client.send(response));
    }

    @Override
    public void setOnReadyThreshold(int bytes) {
      responseWindow = bytes;
      link.toClient().post(() -> client.setResponseWindow(bytes));
    }

    @Override
    protected boolean hasRoom() {
      return responseBytes < responseWindow;
    }

    @Override
    protected void onClose(Status status, Metadata trailers) {
      dropRequests();
      link.toClient().post(() -> call.close(status, trailers));
    }
  }
}
