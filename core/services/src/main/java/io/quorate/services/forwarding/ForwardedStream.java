package io.quorate.services.forwarding;

import io.quorate.base.Bytes;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import java.util.ArrayDeque;

/// A stream that another node serves. That node asks for each request, and learns how fast the
/// client reads. So no queue grows here.
final class ForwardedStream implements StreamRpc.Forwarded, Attempts.Listener {
  private final Attempts attempts;
  private final StreamRpc.Responses client;

  /// Whether a node has taken the stream. Until then, the next attempt may go to another one.
  private boolean isServed;

  /// What the client has sent before that.
  private final ArrayDeque<Message> early = new ArrayDeque<>(2);

  private boolean hasResponded;

  /// The responses that the serving node still counts as unread.
  private long unreportedBytes;

  ForwardedStream(Attempts attempts, StreamRpc.Responses client) {
    this.attempts = attempts;
    this.client = client;
  }

  StreamRpc.Requests begin() {
    attempts.begin(this);
    return this;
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
  }

  @Override
  public void onReady() {
    if (unreportedBytes >= ForwardedServer.WINDOW_BYTES / 2 && client.isReady()) {
      attempts.send(new Message.Taken(unreportedBytes));
      unreportedBytes = 0;
    }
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
        unreportedBytes += bytes.length();
        onReady();
      }
      case Message.End(var status, var metadata, _) -> {
        metadata.forEach(client::metadata);
        if (status.code() == 0) {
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
    client.fail(error.code(), error.text());
  }
}
