package io.quorate.services.watch;

import io.quorate.store.etcd.watch.Event;
import java.util.List;

/// The receiver of the events of one or more watchers. It is usually a client's stream.
public interface EventSink {
  /// Whether the client keeps up. If not, call [WatchHub#onReady] when it does again.
  boolean isReady();

  /// Whether the client keeps up, and its account has room for a response of the given size.
  default boolean isReady(long bytes) {
    return isReady();
  }

  /// Charges the client for the work of a response, and returns whether that work may run now. See
  /// `Caller.takeTurn`.
  default boolean takeTurn(long price, Runnable later) {
    return true;
  }

  /// Called when a watcher that was synced has fallen behind.
  default void onUnsynced(Watcher watcher) {}

  /// Takes consecutive events for a watcher. The events always make up whole revisions.
  ///
  /// @param revision the store's revision, at least the revision of the events; later events may
  ///   still follow
  void onEvents(Watcher watcher, List<Event> events, long revision);

  /// Called when a watcher has been closed because its next events were compacted.
  ///
  /// @param revision the compacted revision
  void onCompacted(Watcher watcher, long revision);

  /// Called when a watcher has been closed because its events of the next revision do not fit into
  /// memory. The client has to read its keys again, as after a compaction.
  default void onTooManyEvents(Watcher watcher, long revision) {
    onCompacted(watcher, revision + 1);
  }
}
