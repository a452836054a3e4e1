package io.quorate.store.storage.values;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Keeps a value file from being deleted until all reads that may have a pointer to it have ended.
///
/// A read can have pointers only to files that were live when the read began, or later. A read of a
/// fixed state has no pointers to files that were created after that state, so it keeps at most the
/// files that the store had at that time.
final class Pins {
  /// The registration of a read that is under way. It keeps the value files that the read may need.
  final class Pin {
    /// The value that the counter of retirements had when the read began. The counter rises
    /// whenever value files are marked for deletion.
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

  /// A value file without live values, which is deleted once no read needs it.
  ///
  /// @param retiredAt how many times files had been retired before this file was
  private record Retired(long file, long bytes, long retiredAt) {}

  private final Set<Pin> pins = new LinkedHashSet<>();
  private final List<Retired> retired = new ArrayList<>();
  private long retirements;
  private boolean mayHaveFreeFiles;

  /// Registers a read, which must happen before the read fetches any pointer. Any thread may call
  /// this method.
  synchronized Pin pin() {
    var pin = new Pin(retirements);
    pins.add(pin);
    return pin;
  }

  /// Marks value files for deletion as soon as the reads under way have ended.
  ///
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

  /// Removes and returns the numbers of the value files that are marked for deletion, and that no
  /// read needs any longer.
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

  /// The total length of the value files that are marked for deletion, but still kept.
  synchronized long heldBytes() {
    return retired.stream().mapToLong(Retired::bytes).sum();
  }
}
