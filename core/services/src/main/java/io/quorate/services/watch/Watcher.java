package io.quorate.services.watch;

import io.quorate.store.etcd.watch.Event;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;

/// Watches a key or a range of keys from a revision on. Gets each change once and in order.
public final class Watcher {
  /// The changes of interest.
  ///
  /// @param puts whether puts are included
  /// @param deletes whether deletes are included
  /// @param withPrevious whether events include previous values
  public record Filter(KeyRange keys, boolean puts, boolean deletes, boolean withPrevious) {}

  enum State {
    /// Gets each change in the turn in which it is applied.
    SYNCED,
    /// Waits for a replay of missed events.
    UNSYNCED,
    /// Its missed events are being read.
    REPLAYING,
    CLOSED
  }

  /// Estimated heap use, without the keys.
  private static final int OVERHEAD_BYTES = 300;

  private final Filter filter;
  private final EventSink sink;

  /// The requested first revision; 0 if none was requested.
  private final long from;

  State state = State.UNSYNCED;

  /// The next revision for this watcher. While it is synced, this is only a lower bound, and
  /// [WatchHub#complete] applies as well.
  long next;

  /// The last revision that it must read from the history; 0 if there is none.
  long readsBack;

  /// The lane of its next replay.
  Lane lane = Lane.SHORT;

  /// The events that it gets at the end of the turn.
  private List<Event> pending = new ArrayList<>();

  private long pendingBytes;

  /// @param from the requested first revision; 0: `next`
  Watcher(Filter filter, long from, long next, EventSink sink) {
    this.filter = filter;
    this.from = from;
    this.next = next;
    this.sink = sink;
  }

  public Filter filter() {
    return filter;
  }

  /// Estimated heap use.
  public long bytes() {
    var keys = filter.keys();
    return (long) OVERHEAD_BYTES
        + keys.from().length()
        + (keys.to() == null ? 0 : keys.to().length());
  }

  EventSink sink() {
    return sink;
  }

  long from() {
    return from;
  }

  boolean matches(Event event) {
    return event.isDelete() ? filter.deletes : filter.puts;
  }

  /// @return whether the event is the first pending one
  boolean add(Event event) {
    pendingBytes += event.size();
    pending.add(event);
    return pending.size() == 1;
  }

  long pendingBytes() {
    return pendingBytes;
  }

  List<Event> takePending() {
    pendingBytes = 0;
    var taken = pending;
    pending = new ArrayList<>();
    return taken;
  }
}
