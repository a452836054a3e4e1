package io.quorate.services.watch;

import io.quorate.store.etcd.watch.Event;
import java.util.List;

/// Takes the events of one or more watchers, usually a client's stream.
public interface EventSink {
  /// Whether the client keeps up. If not, call [WatchHub#onReady] when it does again.
  boolean isReady();

  /// The same for a response of this size, which also needs room in the client's account.
  default boolean isReady(long bytes) {
    return isReady();
  }

  /// Bills the work of a response to the client, see `Caller.takeTurn`.
  default boolean takeTurn(long price, Runnable later) {
    return true;
  }

  /// A watcher that was synced has fallen behind.
  default void onUnsynced(Watcher watcher) {}

  /// Takes consecutive events with whole revisions.
  ///
  /// @param revision the store's revision, at least the revision of the events; later events may
  ///   still follow
  void onEvents(Watcher watcher, List<Event> events, long revision);

  /// The watcher's next events were compacted, so it was closed.
  ///
  /// @param revision the compacted revision
  void onCompacted(Watcher watcher, long revision);

  /// The watcher's events of its next revision do not fit into memory, so it was closed. It has to
  /// read its keys again, as after a compaction.
  default void onTooManyEvents(Watcher watcher, long revision) {
    onCompacted(watcher, revision + 1);
  }
}
