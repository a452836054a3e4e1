package io.quorate.store.storage.groups;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.engine.EngineView;
import java.util.List;

/// Copies the entries of a source engine to a target engine in steps, while the source is still
/// being written. Only the writing thread may use it.
final class EngineCopy {
  private static final List<Family> FAMILIES = List.of(Family.values());

  private final EngineView source;
  private final Engine target;

  // These two fields track the progress of the copy. Source and target are equal in all families
  // before the index `family`, and in that family for all keys below `next`.
  private int family;
  private Bytes next = Bytes.EMPTY;

  /// The number of bytes that were written, since the last step, to keys that are not copied yet.
  /// The next step copies that many additional bytes, so that the copy catches up and ends under
  /// any load.
  private long owedBytes;

  /// Begins a copy of `source` into `target`, which must be an empty engine.
  EngineCopy(EngineView source, Engine target) {
    this.source = source;
    this.target = target;
  }

  Engine target() {
    return target;
  }

  boolean isDone() {
    return family == FAMILIES.size();
  }

  /// Applies to the target those changes of the source that concern keys that are already copied.
  void onWritten(Batch batch) {
    var repeated = new Batch();
    for (var change : batch.changes()) {
      int order = Integer.compare(FAMILIES.indexOf(change.family()), family);
      if (order < 0 || (order == 0 && change.key().compareTo(next) < 0)) {
        repeated.add(change);
      } else {
        owedBytes += bytesOf(change);
      }
    }
    if (!repeated.isEmpty()) {
      target.write(repeated);
    }
  }

  static long bytesOf(Batch.Operation change) {
    var value = change.value();
    return (long) change.key().length() + (value == null ? 0 : value.length());
  }

  /// Copies the next entries to the target: about `bytes` bytes, or the rest of the current family.
  void step(int bytes) {
    var batch = new Batch();
    long left = bytes + owedBytes;
    owedBytes = 0;
    try (var entries = source.scan(FAMILIES.get(family), next, null)) {
      for (; entries.isValid() && left > 0; entries.next()) {
        var key = entries.key();
        var value = entries.value();
        batch.put(FAMILIES.get(family), key, value);
        left -= key.length() + value.length();
      }
      if (entries.isValid()) {
        next = entries.key();
      } else {
        family++;
        next = Bytes.EMPTY;
      }
    }
    if (!batch.isEmpty()) {
      target.write(batch);
    }
  }
}
