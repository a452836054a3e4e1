package io.quorate.store.storage.values;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Keeps a file until all reads that may have a pointer to it have ended.
///
/// A read can have pointers only to files that were live when the read began, or later. A read of a
/// fixed state has no pointers to files that were created after that state, so it keeps at most the
/// files that the store had at that time.
final class Pins {
  /// A read that is under way.
  final class Pin {
    /// How many times files had been retired when the read began.
    private final long begunAt;

    private long lastFile = Long.MAX_VALUE;

    private Pin(long begunAt) {
      this.begunAt = begunAt;
    }

    /// Limits the pin to the files up to a number, because the read has fixed its state, which
    /// points to no later file.
    void limitTo(long file) {
      synchronized (Pins.this) {
        lastFile = file;
      }
    }

    void unpin() {
      synchronized (Pins.this) {
        pins.remove(this);
        mayHaveFreeFiles |= begunAt < retirements && !retired.isEmpty();
      }
    }
  }

  /// @param retiredAt how many times files had been retired before this file was
  private record Retired(long file, long bytes, long retiredAt) {}

  private final Set<Pin> pins = new LinkedHashSet<>();
  private final List<Retired> retired = new ArrayList<>();
  private long retirements;
  private boolean mayHaveFreeFiles;

  /// Called on any thread, before a pointer is read.
  synchronized Pin pin() {
    var pin = new Pin(retirements);
    pins.add(pin);
    return pin;
  }

  /// @param files the lengths of the retired files, by number. A read that begins after this call
  ///   finds no pointer to them
  synchronized void retire(Map<Long, Long> files) {
    files.forEach((file, bytes) -> retired.add(new Retired(file, bytes, retirements)));
    retirements++;
    mayHaveFreeFiles = true;
  }

  /// Whether [#takeFreeFiles] may return a file.
  synchronized boolean mayHaveFreeFiles() {
    return mayHaveFreeFiles;
  }

  /// Hands over the files that no read needs any longer.
  synchronized List<Long> takeFreeFiles() {
    mayHaveFreeFiles = false;
    var free = retired.stream().filter(this::isFree).toList();
    retired.removeAll(free);
    return free.stream().map(Retired::file).toList();
  }

  private boolean isFree(Retired file) {
    return pins.stream()
        .noneMatch(pin -> pin.begunAt <= file.retiredAt && file.file <= pin.lastFile);
  }

  /// The length of the retired files.
  synchronized long heldBytes() {
    return retired.stream().mapToLong(Retired::bytes).sum();
  }
}
