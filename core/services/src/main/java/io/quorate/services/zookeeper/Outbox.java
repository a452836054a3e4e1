package io.quorate.services.zookeeper;

import io.quorate.base.Bytes;
import io.quorate.base.WireWriter;
import io.quorate.base.accounts.Charge;
import io.quorate.base.accounts.Prices;
import io.quorate.services.rpc.StreamRpc;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The frames that a connection has not sent yet. They count as unread responses.
///
/// While the account of the connection has no room, the connection processes few requests at a
/// time, and large replies wait. Its pings are still answered, so its session does not expire.
final class Outbox {
  /// The size of the unsent frames above which the connection processes no further requests.
  private static final int BUDGET_BYTES = 256 << 10;

  private static final int TIGHT_BUDGET_BYTES = 16 << 10;

  /// The maximum total size of the events and ping replies that wait for one client.
  private static final long MAX_EVENT_BYTES = 16 << 20;

  /// A client with at most this many bytes of waiting events is not disconnected when its account
  /// is full.
  private static final long FEW_BYTES = 64 << 10;

  private final StreamRpc.Responses responses;
  private final Charge charge;
  private final LongSupplier clock;

  private Bytes first = Bytes.EMPTY;

  /// The unsent frames that follow [#first]; null while there are none. Most messages hold only the
  /// replies of one step of the connection, and so are sent without being copied.
  private @Nullable WireWriter rest;

  private long countedBytes;
  private long eventBytes;
  private OptionalLong stalledSince = OptionalLong.empty();

  Outbox(StreamRpc.Responses responses, Charge charge, LongSupplier clock) {
    this.clock = clock;
    this.responses = responses;
    this.charge = charge;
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
    return charge.hasRoom(BUDGET_BYTES) ? BUDGET_BYTES : TIGHT_BUDGET_BYTES;
  }

  /// Whether the replies to consecutive requests may be queued for the client. They may if they are
  /// small, or if the caller's memory account has room for them.
  ///
  /// @param later runs when the account has room, unless this method returns true
  boolean admits(Bytes replies, Runnable later) {
    return replies.length() <= Prices.SMALL_RESPONSE_BYTES
        || charge.hasRoomOrAwaits(replies.length(), later);
  }

  /// Whether the client has read nothing for longer than `nanos`, although frames are waiting for
  /// it.
  boolean isStalledFor(long nanos) {
    return stalledSince.isPresent() && clock.getAsLong() - stalledSince.getAsLong() > nanos;
  }

  /// The writer to which further frames are appended.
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
  /// @return false if too many such frames wait for the client
  boolean addAtOnce(Consumer<WireWriter> frame) {
    int before = length();
    frame.accept(writer());
    eventBytes += length() - before;
    count();
    return eventBytes <= FEW_BYTES || (eventBytes <= MAX_EVENT_BYTES && charge.hasRoom(0));
  }

  /// Sends all waiting frames, provided that `maySend` is true and the client is ready for more
  /// responses.
  void flush(boolean maySend) {
    if (maySend && length() > 0) {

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
      charge.addUnread(length() - countedBytes);
      countedBytes = length();
    }
  }

  private void uncount() {
    if (countedBytes > 0) {
      charge.addUnread(-countedBytes);
      countedBytes = 0;
    }
  }
}
