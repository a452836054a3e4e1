package io.quorate.services.rpc;

import static io.quorate.base.InvariantException.require;

import io.quorate.store.cluster.users.User;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The one account of a node for responses that clients have not read: of gRPC and JSON, local and
/// forwarded. Used only on the node's loop.
///
/// The owner of a group gets no more than stays free for the others. `home` is as in [User#home].
public final class Unread {

  /// Smaller responses are always sent, because the number of requests limits them.
  private static final int SMALL = 64 << 10;

  /// With few streams, a client keeps up while it has at most this many unread bytes.
  private static final int MOST_PER_STREAM = 256 << 10;

  private static final int LEAST_PER_STREAM = 16 << 10;

  /// The streams that wait to send more.
  public interface Waiter {
    void roomAgain();
  }

  private final long limit;
  private final Consumer<Runnable> later;
  private final Map<Waiter, Integer> waiting = new LinkedHashMap<>();
  private final Map<Integer, Long> bytesOfHomes = new TreeMap<>();
  private long bytes;

  /// @param limit number of unread bytes from which large responses are refused
  /// @param later runs tasks on the loop after the current call
  public Unread(long limit, Consumer<Runnable> later) {
    this.limit = limit;
    this.later = later;
  }

  /// Counts a response before it is sent.
  ///
  /// @return false if the limit is reached, so that the call must fail with `TOO_MUCH_UNREAD`
  public boolean add(int home, int length) {
    long own = bytesOf(home);
    if ((length > SMALL && bytes + length > limit)
        || (own > SMALL && own + length > limit - bytes - length)) {
      return false;
    }
    change(home, length);
    return true;
  }

  /// Counts a part of a response. It is always sent: producers must check [#isFull] first.
  public void addPart(int home, long length) {
    change(home, length);
  }

  /// A client has read a response or has disconnected.
  public void remove(int home, long length) {
    change(home, -length);
    if (length > 0 && bytes <= limit && !waiting.isEmpty()) {
      var ready =
          waiting.entrySet().stream()
              .filter(each -> !isFull(each.getValue()))
              .map(Map.Entry::getKey)
              .toList();
      if (!ready.isEmpty()) {
        ready.forEach(waiting::remove);
        later.accept(() -> ready.forEach(Waiter::roomAgain));
      }
    }
  }

  public long limit() {
    return limit;
  }

  /// The size of all unread responses.
  public long bytes() {
    return bytes;
  }

  private long bytesOf(int home) {
    return home == User.NO_HOME ? 0 : bytesOfHomes.getOrDefault(home, 0L);
  }

  private void change(int home, long by) {
    bytes += by;
    require(bytes >= 0, "the account of unread responses is at %s bytes", bytes);
    if (home != User.NO_HOME && bytesOfHomes.merge(home, by, Long::sum) == 0) {
      bytesOfHomes.remove(home);
    }
  }

  /// Whether the limit is reached, so that no large response may be produced.
  public boolean isFull(int home) {
    return bytes + bytesOf(home) > limit;
  }

  /// Runs a callback on the loop when there is room again. Must be called only while it is full.
  public void await(int home, Waiter waiter) {
    waiting.put(waiter, home);
  }

  public void forget(Waiter waiter) {
    waiting.remove(waiter);
  }

  /// The number of unread bytes up to which a stream's client keeps up: half of the limit divided
  /// by the number of streams, with a minimum.
  public int perStream(int streams) {
    return Math.clamp(limit / 2 / (streams + 1), LEAST_PER_STREAM, MOST_PER_STREAM);
  }
}
