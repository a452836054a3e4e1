package io.quorate.store.state.apply;

import io.quorate.store.storage.Layers;
import io.quorate.store.storage.mvcc.EngineKeys;
import io.quorate.store.storage.mvcc.Keys;

/// How many keys a command may scan on the loop. The budget is checked before the command is
/// applied, because a command cannot be interrupted.
///
/// Deleted keys count until they are purged, and a large key or value counts as several keys. A
/// range or lease counts as one key even if it is empty, because it takes a read to find that out.
final class ScanBudget {
  /// Reading this many bytes of a value takes as long as scanning one key.
  private static final int VALUE_BYTES = 8 << 10;

  /// A key counts as one more scanned key for every `KEY_BYTES` bytes of its length, because a scan
  /// passes over the bytes of a key several times.
  private static final int KEY_BYTES = 512;

  private final Layers layers;
  private long keysLeft;

  ScanBudget(Layers layers, int keys) {
    this.layers = layers;
    this.keysLeft = keys;
  }

  /// Whether the scans of a command exceed the budget. The check itself takes no longer than the
  /// budget allows.
  boolean isExceededBy(ReadSet readSet) {
    if (readSet.hasLongKey()) {
      return true; // looking up a long key may read megabytes, because no cache keeps it
    }
    readSet.ranges().forEach(this::scan);
    readSet.leases().forEach(this::scan);
    return keysLeft <= 0;
  }

  private void scan(ReadSet.Range range) {
    if (keysLeft <= 0) {
      return;
    }
    if (layers.spans().hasMoreKeys(range.keys(), keysLeft)) {
      keysLeft = 0;
      return;
    }
    keysLeft--;
    keysLeft -= layers.memtables().count(range.keys(), (int) Math.max(0, keysLeft));
    try (var walk = new EngineKeys(layers.engine().engine()).walkWithDeleted(range.keys())) {
      while (keysLeft > 0 && walk.next()) {
        keysLeft -= cost(walk, range.withValues());
      }
    }
  }

  /// Returns how many keys of the budget it costs to scan the entry at which a walk stands. The
  /// cost is one, plus more for a long key and, if the value is read, for a large value.
  static int cost(Keys.Walk at, boolean withValue) {
    return 1 + at.key().length() / KEY_BYTES + (withValue ? at.version().size() / VALUE_BYTES : 0);
  }

  private void scan(long lease) {
    if (keysLeft <= 0) {
      return;
    }
    keysLeft--;
    try (var walk = new EngineKeys(layers.engine().engine()).attached(lease)) {
      while (keysLeft > 0 && walk.next()) {
        keysLeft -= cost(walk, false);
      }
    }
    var inMemtables = layers.memtables().attached(lease).iterator();
    while (keysLeft > 0 && inMemtables.hasNext()) {
      inMemtables.next();
      keysLeft--;
    }
  }
}
