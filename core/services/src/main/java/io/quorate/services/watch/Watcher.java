package io.quorate.services.watch;

import io.quorate.store.etcd.watch.Event;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;

/// Watches a key or a range of keys from a revision on. Gets each change once and in order.
public final class Watcher {
  /// Selects the changes that a watcher gets.
  ///
  /// @param puts whether puts are included
  /// @param deletes whether deletes are included
  /// @param withPrevious whether events include previous values
  public record Filter(KeyRange keys, boolean puts, boolean deletes, boolean withPrevious) {}

  enum State {
    /// The watcher gets each change in the turn of the node loop in which the change is applied.
    SYNCED,
    /// The watcher waits for a replay of the events that it has missed.
    UNSYNCED,
    /// The events that the watcher has missed are being read from the history.
    REPLAYING,
    CLOSED
  }

  /// The estimated heap use of a watcher, without its keys.
  private static final int OVERHEAD_BYTES = 300;

  private final Filter filter;
  private final EventSink sink;

  /// The requested first revision; 0 if none was requested.
  private final long from;

  State state = State.UNSYNCED;

  /// The revision at which this watcher continues. While the watcher is synced, this is only a
  /// lower bound, and [WatchHub#complete] applies as well.
  long next;

  /// The last revision that this watcher must read from the history; 0 if there is none.
  long readsBack;

  /// The [Lane] of this watcher's next replay.
  Lane lane = Lane.SHORT;

  /// The events that this watcher gets at the end of the node loop's turn.
  private List<Event> pending = new ArrayList<>();

  private long pendingBytes;

  /// Creates an unsynced watcher.
  ///
  /// @param from the requested first revision; 0 if none was requested, so that the watcher starts
  ///   at `next`
  Watcher(Filter filter, long from, long next, EventSink sink) {
    this.filter = filter;
    this.from = from;
    this.next = next;
    this.sink = sink;
  }

  public Filter filter() {
    return filter;
  }

  /// Returns the estimated heap use of this watcher, including its keys.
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

  /// Adds an event to those that wait to be sent to this watcher.
  ///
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
