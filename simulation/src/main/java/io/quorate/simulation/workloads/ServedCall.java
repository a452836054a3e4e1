package io.quorate.simulation.workloads;

import io.grpc.Status;
import io.quorate.api.connection.Headers;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.Rpc;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.RpcMethods;
import io.quorate.services.rpc.StreamRpc;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The node's end of a call on a `ClientNetwork`. It stands in for the gRPC server.
public final class ServedCall implements Rpc.Reply, StreamRpc.Responses {
  private final String method;
  private final Rpc.Metadata metadata;
  private final Consumer<Bytes> onResponse;
  private final Consumer<Status> onClose;
  private final Map<String, String> responseMetadata = new TreeMap<>();
  private StreamRpc.@Nullable Requests requests;
  private Runnable whenCancelled = () -> {};
  private boolean isOver;
  private boolean isReady = true;
  private boolean isCancelled;

  public ServedCall(
      String method, Rpc.Metadata metadata, Consumer<Bytes> onResponse, Consumer<Status> onClose) {
    this.method = method;
    this.metadata = metadata;
    this.onResponse = onResponse;
    this.onClose = onClose;
  }

  public @Nullable String metadataOf(String key) {
    return responseMetadata.get(key);
  }

  public void onRequest(RpcMethods services, Bytes request) {
    var unary = services.unary().get(method);
    var stream = services.streams().get(method);
    if (unary != null) {
      unary.call(metadata, request, this);
    } else if (stream == null) {
      close(Status.UNIMPLEMENTED);
    } else {
      if (requests == null) {
        requests = stream.open(metadata, this);
        whenCancelled = requests::onCancel;
      }
      if (!isOver) {
        requests.onRequest(request);
      }
    }
  }

  public void onHalfClose() {
    if (!isOver && requests != null) {
      requests.onEnd();
    }
  }

  public void onCancel() {
    if (!isOver) {
      isOver = true;
      isCancelled = true;
      whenCancelled.run();
    }
  }

  @Override
  public void whenCancelled(Runnable action) {
    whenCancelled = action;
  }

  @Override
  public boolean isCancelled() {
    return isCancelled;
  }

  @Override
  public void metadata(String key, String value) {
    responseMetadata.put(key, value);
  }

  @Override
  public void requestNext() {}

  @Override
  public boolean isReady() {
    return isReady;
  }

  /// Simulates a client that reads no further responses.
  public void stopReading() {
    isReady = false;
  }

  public void readAgain() {
    isReady = true;
    if (!isOver && requests != null) {
      requests.onReady();
    }
  }

  @Override
  public void send(Bytes response) {
    if (!isOver) {
      onResponse.accept(response);
    }
  }

  @Override
  public void complete(Bytes response) {
    send(response);
    complete();
  }

  @Override
  public void complete() {
    close(Status.OK);
  }

  @Override
  public void fail(RpcError why) {
    if (!isOver && why.reason() != null) {
      metadata(Headers.ERROR, why.reason().name());
    }
    close(Status.fromCodeValue(why.code().number()).withDescription(why.text()));
  }

  private void close(Status status) {
    if (!isOver) {
      isOver = true;
      onClose.accept(status);
    }
  }
}
