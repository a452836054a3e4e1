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
import java.io.InputStream;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The server's side of a gRPC call with one request and one response.
final class UnaryCall extends ServerCall.Listener<InputStream> implements Rpc.Reply {
  private final ServerCall<InputStream, Response> call;
  private final CallHead callHead;
  private final RpcCounters.Method counter;
  private final Executor node;
  private final OpenCalls open;
  private final Charge charge;

  /// Tells whether the request was refused while it was still arriving.
  private final BooleanSupplier isRefused;

  private final BiConsumer<Bytes, Rpc.Reply> rpc;

  private @Nullable Bytes request;
  private boolean over;
  private boolean hasLeft;
  private volatile boolean isCancelled;
  private int unreadBytes;
  private @Nullable Metadata trailers;
  private @Nullable Runnable whenCancelled;

  /// Creates the server's side of a unary call.
  ///
  /// @param node runs what the call does when it is cancelled
  /// @param openCharge opens the record of the call's memory in its client's account, given the
  ///   action that ends the call if it is evicted
  /// @param rpc handles the request and answers through this call
  UnaryCall(
      ServerCall<InputStream, Response> call,
      CallHead callHead,
      RpcCounters.Method counter,
      Executor node,
      OpenCalls open,
      Function<Runnable, Charge> openCharge,
      BooleanSupplier isRefused,
      BiConsumer<Bytes, Rpc.Reply> rpc) {
    this.call = call;
    this.callHead = callHead;
    this.counter = counter;
    this.node = node;
    this.open = open;
    this.charge = openCharge.apply(() -> fail(Failure.EVICTED));
    this.isRefused = isRefused;
    this.rpc = rpc;
  }

  @Override
  public void onMessage(InputStream stream) {
    if (request != null) {
      close(Statuses.SECOND_REQUEST);
    }
    if (over) {
      return;
    }
    try {
      var message = BytesMarshaller.INSTANCE.parse(stream);
      request = message;
      counter.countReceived(message.length());
      // The waiting request counts in the client's account, because the client may never end its
      // side of the call.
      charge.add(message.length());
    } catch (StatusRuntimeException e) {
      close(e.getStatus());
    }
  }

  @Override
  public void onHalfClose() {
    var message = request;
    dropRequest();
    if (over || isRefused.getAsBoolean()) {
      return;
    }
    if (message == null) {
      close(Statuses.NO_REQUEST);
      return;
    }
    rpc.accept(message, this);
  }

  private void dropRequest() {
    charge.add(request == null ? 0 : -request.length());
    request = null;
  }

  @Override
  public void onComplete() {
    taken();
  }

  private void taken() {
    if (!hasLeft) {
      hasLeft = true;
      charge.addUnread(-unreadBytes);
      charge.release();
    }
  }

  @Override
  public void onCancel() {
    abandon(callHead.codeOfCancel());
  }

  /// Ends the call without an answer, and counts it under the given code.
  void abandon(Status.Code code) {
    taken();
    if (!over) {
      isCancelled = true;
      var action = whenCancelled;
      over(code);
      if (action != null) {
        node.execute(action);
      }
    }
  }

  @Override
  public void whenCancelled(Runnable action) {
    whenCancelled = action;
    if (over || !open.addWaiting(this)) {
      cancel();
    }
  }

  @Override
  public boolean isCancelled() {
    return isCancelled;
  }

  /// Runs the action that the handler has set with [#whenCancelled], if any, which asks the handler
  /// to answer soon.
  void cancel() {
    var action = whenCancelled;
    if (action != null) {
      whenCancelled = null;
      node.execute(action);
    }
  }

  @Override
  public Charge charge() {
    return charge;
  }

  @Override
  public void metadata(String key, String value) {
    var added = trailers == null ? new Metadata() : trailers;
    added.put(MetadataKeys.named(key), value);
    trailers = added;
  }

  @Override
  public void complete(Bytes response) {
    complete(Bytes.EMPTY, response);
  }

  @Override
  public void complete(Bytes head, Bytes body) {
    if (over) {
      return;
    }
    var response = new Response(head, body);
    if (response.length() > Prices.SMALL_RESPONSE_BYTES && !charge.hasRoom(response.length())) {
      // The trailers are dropped, because they belong to the response that is not sent.
      trailers = null;
      fail(Failure.TOO_MUCH_UNREAD);
      return;
    }
    unreadBytes = response.length() > Prices.SMALL_RESPONSE_BYTES ? response.length() : 0;
    charge.addUnread(unreadBytes);
    call.sendHeaders(new Metadata());
    call.sendMessage(response);
    counter.countSent(response.length());
    close(Status.OK);
  }

  @Override
  public void fail(RpcError why) {
    if (!over) {
      close(Statuses.of(why, this));
    }
  }

  private void close(Status status) {
    over(status.getCode());
    call.close(status, trailers == null ? new Metadata() : trailers);
  }

  private void over(Status.Code code) {
    over = true;
    dropRequest();
    if (whenCancelled != null) {
      whenCancelled = null;
      open.onAnswered(this);
    }
    counter.countHandled(code, System.nanoTime() - callHead.arrivedAt());
  }
}
