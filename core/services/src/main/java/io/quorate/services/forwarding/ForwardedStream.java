package io.quorate.services.forwarding;

import io.quorate.api.errors.Code;
import io.quorate.base.Bytes;
import io.quorate.base.accounts.Charge;
import io.quorate.services.rpc.RpcError;
import io.quorate.services.rpc.StreamRpc;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/// A stream that another node serves. The serving node asks before each request is sent to it, and
/// asks for room before it sends its responses, so no queue grows on this node.
final class ForwardedStream implements StreamRpc.Forwarded, Attempts.Listener {
  private final Attempts attempts;
  private final Charge charge;
  private final StreamRpc.Responses client;
  private final Consumer<ForwardedStream> onEnded;

  /// Whether a serving node has accepted the stream. Until then, the next attempt may go to another
  /// node.
  private boolean isServed;

  /// The client's messages that are held back until a serving node has accepted the stream.
  private final ArrayDeque<Message> early = new ArrayDeque<>(2);

  private boolean hasResponded;

  /// The bytes that the serving node has used of its standing credit, which is the amount that it
  /// may send without asking.
  private long usedBytes;

  /// The total size of the responses that wait at the serving node until this node grants credit
  /// for them.
  private long wantedBytes;

  /// The bytes reserved in the caller's account for responses that the serving node may send, but
  /// that have not arrived yet.
  private long reservedBytes;

  ForwardedStream(
      Attempts attempts,
      Charge charge,
      StreamRpc.Responses client,
      Consumer<ForwardedStream> onEnded) {
    this.onEnded = onEnded;
    this.charge = charge;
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

  // The methods below handle what comes from the client.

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
    } else if (wantedBytes > 0 && !charge.hasRoomOrAwaits(0, this::onReady)) {
      return;
    }
    // An earlier grant of credit may have been in transit while the serving node asked for more, so
    // the bytes that are already granted are subtracted.
    long more = Math.max(0, wantedBytes - reservedBytes);
    charge.addUnread(more);
    reservedBytes += more;
    attempts.send(new Message.Taken(usedBytes + more));
    usedBytes = 0;
    wantedBytes = 0;
  }

  private void onArrival(int bytes) {
    long covered = Math.min(bytes, reservedBytes);
    reservedBytes -= covered;
    charge.addUnread(-covered);
    usedBytes += bytes - covered;
    wantedBytes = Math.max(0, wantedBytes - bytes);
  }

  private void release() {
    onEnded.accept(this);
    charge.addUnread(-reservedBytes);
    reservedBytes = 0;
    wantedBytes = 0;
    usedBytes = 0;
  }

  // The methods below handle what comes from the serving node.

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
