package io.quorate.services.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.services.rpc.StreamRpc;
import io.quorate.services.rpc.Unread;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The frames that a connection has not sent yet. They count as unread responses.
///
/// A full account would stop all connections, and their sessions would expire. So from half of its
/// limit on, steps are small, and large replies wait: see [WaitingReads].
final class Outbox {
  /// Above this size, the connection begins no further step.
  private static final int BUDGET_BYTES = 256 << 10;

  private static final int TIGHT_BUDGET_BYTES = 16 << 10;

  /// The most events and pings that wait for one client.
  private static final long MAX_EVENT_BYTES = 16 << 20;

  /// A client with less is not to blame for a full account.
  private static final long FEW_BYTES = 64 << 10;

  private final StreamRpc.Responses responses;
  private final Unread unread;
  private final int home;
  private final LongSupplier clock;

  private Bytes first = Bytes.EMPTY;

  /// Follows [#first]; null while nothing does. Most messages are the replies of one step, which
  /// then need no copy.
  private @Nullable WireWriter rest;

  private long countedBytes;
  private long eventBytes;
  private OptionalLong stalledSince = OptionalLong.empty();

  Outbox(StreamRpc.Responses responses, Unread unread, int home, LongSupplier clock) {
    this.clock = clock;
    this.responses = responses;
    this.unread = unread;
    this.home = home;
  }

  private int length() {
    return first.length() + (rest == null ? 0 : rest.length());
  }

  boolean isEmpty() {
    return length() == 0;
  }

  boolean isWithinBudget() {
    return length() < budgetBytes();
  }

  int budgetBytes() {
    return fits(unread, 0, 0) ? BUDGET_BYTES : TIGHT_BUDGET_BYTES;
  }

  /// Whether a reply fits into the account. Even the largest one does if the account is nearly
  /// empty.
  ///
  /// @param promisedBytes the size of other replies that are about to be counted
  static boolean fits(Unread unread, long promisedBytes, int replyBytes) {
    return unread.bytes() + promisedBytes + Math.min(replyBytes, unread.limit() / 4)
        <= unread.limit() / 2;
  }

  /// Whether the replies of a step may wait for the client.
  ///
  /// @param budgetBytes as at the start of the step
  boolean admits(Bytes replies, int budgetBytes) {
    return replies.length() <= budgetBytes + FEW_BYTES || fits(unread, 0, replies.length());
  }

  /// Whether the client has read nothing for this time, although frames wait.
  boolean isStalledFor(long nanos) {
    return stalledSince.isPresent() && clock.getAsLong() - stalledSince.getAsLong() > nanos;
  }

  /// Takes further frames.
  WireWriter writer() {
    if (rest == null) {
      rest = new WireWriter(128);
    }
    return rest;
  }

  void add(Bytes frames) {
    if (length() == 0) {
      first = frames;
    } else {
      writer().raw(frames);
    }
  }

  /// Adds a frame that does not wait for room: an event, or the reply to a ping.
  ///
  /// @return false if there are too many of them
  boolean addAtOnce(Consumer<WireWriter> frame) {
    int before = length();
    frame.accept(writer());
    eventBytes += length() - before;
    count();
    return eventBytes <= FEW_BYTES || (eventBytes <= MAX_EVENT_BYTES && !unread.isFull(home));
  }

  /// Sends all frames if the client keeps up, and if the node may send.
  void flush(boolean maySend) {
    if (maySend && length() > 0) {
      // Otherwise frames that fill the account would wait for themselves.
      uncount();
      if (responses.isReady()) {
        send();
      } else if (stalledSince.isEmpty()) {
        stalledSince = OptionalLong.of(clock.getAsLong());
      }
    }
    count();
  }

  void send() {
    var frames = rest == null ? first : first.concat(Bytes.of(rest.array(), 0, rest.length()));
    clear();
    if (!frames.isEmpty()) {
      responses.send(frames);
    }
  }

  void clear() {
    first = Bytes.EMPTY;
    rest = null;
    eventBytes = 0;
    stalledSince = OptionalLong.empty();
    uncount();
  }

  private void count() {
    if (length() > countedBytes) {
      unread.addPart(home, length() - countedBytes);
      countedBytes = length();
    }
  }

  private void uncount() {
    if (countedBytes > 0) {
      unread.remove(home, countedBytes);
      countedBytes = 0;
    }
  }
}
