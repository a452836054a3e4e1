package io.quorate.services.queue;

import io.quorate.node.Node;
import io.quorate.services.watch.WatchHub;
import io.quorate.store.storage.mvcc.KeyRange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The queues that this node follows, because calls wait in them or did so a short time ago.
final class LiveQueues {
  private static final long CHECK_NANOS = 10_000_000_000L;
  private static final int MAX_QUEUES = 10_000;

  private final Node<?> node;
  private final LocalCalls calls;
  private final WatchHub hub;
  private final Map<KeyRange, LiveQueue> queues = new LinkedHashMap<>();
  private boolean isChecking;

  LiveQueues(Node<?> node, LocalCalls calls, WatchHub hub) {
    this.node = node;
    this.calls = calls;
    this.hub = hub;
  }

  /// Returns the [LiveQueue] of a range of keys, and creates it if needed; null if this node cannot
  /// follow that queue.
  @Nullable LiveQueue of(KeyRange range) {
    if (!queues.containsKey(range) && queues.size() < MAX_QUEUES) {
      var queue = new LiveQueue(range, hub, () -> queues.remove(range));
      queues.put(range, queue);
      queue.begin(calls);
      checkLater();
    }
    return queues.get(range);
  }

  private void checkLater() {
    if (!isChecking && !queues.isEmpty()) {
      isChecking = true;
      node.after(
          CHECK_NANOS,
          () -> {
            isChecking = false;
            List.copyOf(queues.values()).forEach(LiveQueue::endIfUnused);
            checkLater();
          });
    }
  }
}
