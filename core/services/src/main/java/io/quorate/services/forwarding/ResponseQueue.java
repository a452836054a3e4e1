package io.quorate.services.forwarding;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import io.quorate.node.calls.Call;
import io.quorate.services.rpc.Unread;
import io.quorate.store.cluster.users.User;
import java.util.ArrayDeque;
import java.util.List;

/// The responses of one forwarded call on the serving node. They count as unread there until they
/// have left.
///
/// A response leaves when the forwarding node has granted its bytes. That node grants a little in
/// advance, and the rest when its client reads and its own account has room.
final class ResponseQueue {
  /// The bytes that a stream may send without asking.
  static final int STREAM_CREDIT_BYTES = 16 << 10;

  /// The same for a unary call. Such responses are never refused.
  static final int UNARY_CREDIT_BYTES = 64 << 10;

  /// A stream is not ready while this much of it waits.
  private static final int WINDOW_BYTES = 256 << 10;

  /// @param bytes the size of its response
  private record Queued(List<Bytes> message, int bytes, int home) {}

  private final Call call;
  private final Unread unread;
  private final ArrayDeque<Queued> queued = new ArrayDeque<>(2);

  private int home = User.NO_HOME;
  private long credit;
  private long queuedBytes;
  private boolean hasAsked;
  private boolean isEnding;

  ResponseQueue(Call call, Unread unread, boolean isStream) {
    this.call = call;
    this.unread = unread;
    this.credit = isStream ? STREAM_CREDIT_BYTES : UNARY_CREDIT_BYTES;
  }

  void chargeTo(int group) {
    home = group;
  }

  /// Whether the stream may produce a further response. If the account is full, it calls the waiter
  /// when it has room again.
  boolean isReady(Unread.Waiter waiter) {
    if (queuedBytes >= WINDOW_BYTES) {
      return false;
    } else if (unread.isFull(home)) {
      unread.await(home, waiter);
      return false;
    }
    return true;
  }

  /// Adds a response of a stream.
  void add(Bytes response) {
    unread.addPart(home, response.length());
    enqueue(List.of(Message.Response.prefix(response.length()), response), response.length());
  }

  /// Adds the last message, after which the call is closed.
  ///
  /// @param responseBytes the size of the response in it
  /// @return false if the account has no room for that response
  boolean addLast(List<Bytes> message, int responseBytes) {
    if (responseBytes > 0 && !unread.add(home, responseBytes)) {
      return false;
    }
    isEnding = true;
    enqueue(message, responseBytes);
    return true;
  }

  private void enqueue(List<Bytes> message, int bytes) {
    queued.add(new Queued(message, bytes, home));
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
      call.send(next.message, () -> unread.remove(next.home, next.bytes));
    }
    if (!queued.isEmpty() && !hasAsked) {
      hasAsked = true;
      call.send(new Message.Waiting(queuedBytes).encode());
    } else if (queued.isEmpty() && isEnding) {
      call.close();
    }
  }

  /// The call has ended early.
  void drop() {
    queued.forEach(each -> unread.remove(each.home, each.bytes));
    queued.clear();
    queuedBytes = 0;
  }
}
