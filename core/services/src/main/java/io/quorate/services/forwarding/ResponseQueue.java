package io.quorate.services.forwarding;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Prices;
import io.quorate.node.calls.Call;
import java.util.ArrayDeque;
import java.util.List;

/// The responses of one forwarded call on the serving node. They are charged to the caller's
/// account there as unread bytes until they are sent.
///
/// A response is sent when the forwarding node has granted its bytes. That node grants a little in
/// advance, and the rest when its client reads and its own account has room.
final class ResponseQueue {
  /// The bytes of responses that a stream may send without asking the forwarding node for credit.
  static final int STREAM_CREDIT_BYTES = 16 << 10;

  /// The size of the response that a unary call may send without asking the forwarding node for
  /// credit. That node never refuses a response up to this size.
  static final int UNARY_CREDIT_BYTES = 64 << 10;

  /// A stream is not ready while this many bytes of its responses wait.
  private static final int WINDOW_BYTES = 256 << 10;

  /// A message that waits to be sent.
  ///
  /// @param bytes the size of the response in the message
  private record Queued(List<Bytes> message, int bytes) {}

  private final Call call;
  private final Charge charge;
  private final ArrayDeque<Queued> queued = new ArrayDeque<>(2);

  private long credit;
  private long queuedBytes;
  private boolean hasAsked;
  private boolean isEnding;

  ResponseQueue(Call call, Charge charge, boolean isStream) {
    this.call = call;
    this.charge = charge;
    this.credit = isStream ? STREAM_CREDIT_BYTES : UNARY_CREDIT_BYTES;
  }

  /// Whether the stream may produce a further response.
  boolean isReady() {
    return queuedBytes < WINDOW_BYTES;
  }

  /// Adds a response of a stream.
  void add(Bytes response) {

    enqueue(List.of(Message.Response.prefix(response.length()), response), response.length());
  }

  /// Queues the last message of the call. The call is closed after that message.
  ///
  /// @param responseBytes the size of the response in it
  /// @return false if the account has no room for that response
  boolean addLast(List<Bytes> message, int responseBytes) {
    if (responseBytes > Prices.SMALL_RESPONSE_BYTES && !charge.hasRoom(responseBytes)) {
      return false;
    }
    isEnding = true;
    enqueue(message, responseBytes);
    return true;
  }

  private void enqueue(List<Bytes> message, int bytes) {
    queued.add(new Queued(message, bytes));
    charge.retain().addUnread(bytes);
    queuedBytes += bytes;
    sendGranted();
  }

  void onGrant(long bytes) {
    credit += bytes;
    hasAsked = false;
    sendGranted();
  }

  private void sendGranted() {
    while (!queued.isEmpty() && queued.element().bytes <= credit) {
      var next = queued.remove();
      credit -= next.bytes;
      queuedBytes -= next.bytes;
      require(queuedBytes >= 0, "a forwarded call holds %d bytes", queuedBytes);
      call.send(next.message, () -> release(next));
    }
    if (!queued.isEmpty() && !hasAsked) {
      hasAsked = true;
      call.send(new Message.Waiting(queuedBytes).encode());
    } else if (queued.isEmpty() && isEnding) {
      call.close();
    }
  }

  private void release(Queued sent) {
    charge.addUnread(-sent.bytes);
    charge.release();
  }

  /// Discards the queued responses, because the call has ended early.
  void drop() {
    queued.forEach(this::release);
    queued.clear();
    queuedBytes = 0;
  }
}
