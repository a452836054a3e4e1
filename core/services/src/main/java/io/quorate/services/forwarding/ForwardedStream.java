package io.quorate.services.forwarding;

import io.quorate.api.errors.Code;
import io.quorate.base.Bytes;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.services.rpc.Unread;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/// A stream that another node serves. That node asks for each request, and for room for its
/// responses. So no queue grows here.
final class ForwardedStream implements StreamRpc.Forwarded, Attempts.Listener, Unread.Waiter {
  private final Attempts attempts;
  private final Unread unread;
  private final int home;
  private final StreamRpc.Responses client;
  private final Consumer<ForwardedStream> onEnded;

  /// Whether a node has taken the stream. Until then, the next attempt may go to another one.
  private boolean isServed;

  /// What the client has sent before that.
  private final ArrayDeque<Message> early = new ArrayDeque<>(2);

  private boolean hasResponded;

  /// The bytes that the serving node has used of its standing credit.
  private long usedBytes;

  /// The size of the responses that wait at the serving node for a grant.
  private long wantedBytes;

  /// The room in the account for the responses that are granted, and have not arrived.
  private long reservedBytes;

  ForwardedStream(
      Attempts attempts,
      Unread unread,
      int home,
      StreamRpc.Responses client,
      Consumer<ForwardedStream> onEnded) {
    this.onEnded = onEnded;
    this.unread = unread;
    this.home = home;
    this.attempts = attempts;
    this.client = client;
  }

  StreamRpc.Requests begin() {
    attempts.begin(this);
    return this;
  }

  void end(RpcError why) {
    attempts.close();
    onFailure(why);
  }

  // From the client

  @Override
  public void onRequest(Bytes request) {
    send(new Message.Request(request));
  }

  @Override
  public void onEnd() {
    send(new Message.EndOfRequests());
  }

  private void send(Message message) {
    if (isServed) {
      attempts.send(message);
    } else {
      early.add(message);
    }
  }

  @Override
  public void onCancel() {
    attempts.close();
    release();
  }

  @Override
  public void onReady() {
    if ((wantedBytes == 0 && usedBytes < ResponseQueue.STREAM_CREDIT_BYTES / 2)
        || !client.isReady()) {
      return;
    } else if (unread.isFull(home)) {
      unread.await(home, this);
      return;
    }
    // An earlier grant may have crossed the question.
    long more = Math.max(0, wantedBytes - reservedBytes);
    unread.addPart(home, more);
    reservedBytes += more;
    attempts.send(new Message.Taken(usedBytes + more));
    usedBytes = 0;
    wantedBytes = 0;
  }

  @Override
  public void roomAgain() {
    onReady();
  }

  private void onArrival(int bytes) {
    long covered = Math.min(bytes, reservedBytes);
    reservedBytes -= covered;
    unread.remove(home, covered);
    usedBytes += bytes - covered;
    wantedBytes = Math.max(0, wantedBytes - bytes);
  }

  private void release() {
    onEnded.accept(this);
    unread.forget(this);
    unread.remove(home, reservedBytes);
    reservedBytes = 0;
    wantedBytes = 0;
    usedBytes = 0;
  }

  // From the serving node

  @Override
  public void onMessage(Message message) {
    isServed = true;
    while (!early.isEmpty()) {
      attempts.send(early.remove());
    }
    switch (message) {
      case Message.Next _ -> client.requestNext();
      case Message.Response(var bytes) -> {
        client.send(hasResponded ? bytes : first(bytes));
        onArrival(bytes.length());
        onReady();
      }
      case Message.Waiting(long bytes) -> {
        wantedBytes = bytes;
        onReady();
      }
      case Message.End(var status, var metadata, _) -> {
        metadata.forEach(client::metadata);
        if (status.code() == Code.OK) {
          release();
          client.complete();
        } else {
          onFailure(status);
        }
      }
      default -> {}
    }
  }

  private Bytes first(Bytes response) {
    hasResponded = true;
    var hinted = attempts.withHint(response);
    return hinted.head().concat(hinted.body());
  }

  @Override
  public void onFailure(RpcError error) {
    release();
    client.fail(error);
  }
}
