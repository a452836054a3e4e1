package io.quorate.system;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.api.WatchCancelRequest;
import io.quorate.api.WatchCreateRequest;
import io.quorate.api.WatchGrpc;
import io.quorate.api.WatchProgressRequest;
import io.quorate.api.WatchRequest;
import io.quorate.api.WatchResponse;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One `Watch` call with its responses in order.
public final class WatchCall implements AutoCloseable {
  private static final int SECONDS = 10;

  private final LinkedBlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
  private final LinkedBlockingQueue<Status> ended = new LinkedBlockingQueue<>();
  private final ClientCall<WatchRequest, WatchResponse> call;

  private WatchCall(Node node, Metadata metadata, int reads) {
    call = node.channel().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(WatchResponse response) {
            responses.add(response);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            ended.add(status);
          }
        },
        metadata);
    if (reads > 0) {
      call.request(reads);
    }
  }

  public static WatchCall open(Node node) {
    return new WatchCall(node, new Metadata(), Integer.MAX_VALUE);
  }

  public static WatchCall open(Node node, Metadata metadata) {
    return new WatchCall(node, metadata, Integer.MAX_VALUE);
  }

  /// Opens a call that reads nothing before [#read].
  public static WatchCall unread(Node node) {
    return new WatchCall(node, new Metadata(), 0);
  }

  public void read(int responsesMore) {
    call.request(responsesMore);
  }

  public static WatchCreateRequest.Builder of(String key) {
    return WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
  }

  public static WatchCreateRequest.Builder prefix(String prefix) {
    var last = prefix.charAt(prefix.length() - 1);
    var end = prefix.substring(0, prefix.length() - 1) + (char) (last + 1);
    return of(prefix).setRangeEnd(ByteString.copyFromUtf8(end));
  }

  public void send(WatchCreateRequest.Builder request) {
    call.sendMessage(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  public void cancel(long id) {
    call.sendMessage(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
            .build());
  }

  public void progress() {
    call.sendMessage(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  public void halfClose() {
    call.halfClose();
  }

  /// Sends a request and returns its response.
  public WatchResponse create(WatchCreateRequest.Builder request) throws InterruptedException {
    send(request);
    return next();
  }

  public WatchResponse next() throws InterruptedException {
    var response = responses.poll(SECONDS, TimeUnit.SECONDS);
    if (response == null) {
      throw new AssertionError("no response in time; the call ended by " + ended.peek());
    }
    return response;
  }

  /// The next response, or null after a timeout.
  public @Nullable WatchResponse nextWithin(long milliseconds) throws InterruptedException {
    return responses.poll(milliseconds, TimeUnit.MILLISECONDS);
  }

  public Status end() throws InterruptedException {
    var status = ended.poll(SECONDS, TimeUnit.SECONDS);
    if (status == null) {
      throw new AssertionError("the call goes on");
    }
    return status;
  }

  public boolean isOver() {
    return !ended.isEmpty();
  }

  @Override
  public void close() {
    call.cancel("done", null);
  }
}
