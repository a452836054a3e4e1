package io.quorate.store.values;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;

/// Keeps a file until all reads that may have a pointer to it have ended.
///
/// Each read pins the current *generation*. Unused files are attached to that generation, and a new
/// one begins. They may be deleted when it and all earlier ones have no reads.
final class Pins {
  /// The reads that began between two calls of [#retire].
  static final class Generation {
    private final AtomicInteger reads = new AtomicInteger();
    private List<Long> files = List.of();

    void unpin() {
      reads.decrementAndGet();
    }
  }

  private final Queue<Generation> ended = new ArrayDeque<>();
  private volatile Generation current = new Generation();

  /// Called on any thread, before a pointer is read.
  Generation pin() {
    while (true) {
      var pinned = current;
      pinned.reads.incrementAndGet();
      if (pinned == current) {
        return pinned;
      }
      pinned.unpin(); // it may have left the queue already
    }
  }

  /// @param files no read that begins from now on finds a pointer to them
  synchronized void retire(List<Long> files) {
    var last = current;
    last.files = files;
    ended.add(last);
    current = new Generation();
  }

  synchronized boolean hasFreeFiles() {
    return !ended.isEmpty() && ended.element().reads.get() == 0;
  }

  /// Passes on the files that no read needs any longer, each once.
  void takeFreeFiles(LongConsumer to) {
    for (var files = nextFree(); !files.isEmpty(); files = nextFree()) {
      files.forEach(to::accept);
    }
  }

  private synchronized List<Long> nextFree() {
    return hasFreeFiles() ? ended.remove().files : List.of();
  }
}
