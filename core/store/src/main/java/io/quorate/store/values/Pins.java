package io.quorate.store.values;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/// Keeps a file until all reads that may have a pointer to it have ended.
///
/// Each read pins the current *generation*. Unused files are attached to that generation, and a new
/// one begins. They may be deleted when it and all earlier ones have no reads.
final class Pins {
  /// The reads that began between two calls of [#retire].
  final class Generation {
    private int reads;
    private List<Long> files = List.of();

    void unpin() {
      synchronized (Pins.this) {
        reads--;
      }
    }
  }

  private final Queue<Generation> ended = new ArrayDeque<>();
  private Generation current = new Generation();

  /// Called on any thread, before a pointer is read.
  synchronized Generation pin() {
    current.reads++;
    return current;
  }

  /// @param files no read that begins from now on finds a pointer to them
  synchronized void retire(List<Long> files) {
    current.files = files;
    ended.add(current);
    current = new Generation();
  }

  synchronized boolean hasFreeFiles() {
    return !ended.isEmpty() && ended.element().reads == 0;
  }

  /// Hands over the files that no read needs any longer.
  synchronized List<Long> takeFreeFiles() {
    var free = new ArrayList<Long>();
    while (hasFreeFiles()) {
      free.addAll(ended.remove().files);
    }
    return free;
  }
}
