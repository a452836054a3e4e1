package io.quorate.store.storage.values;

import io.quorate.base.Bytes;
import io.quorate.store.storage.engine.Batch;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.engine.Engine.Family;
import io.quorate.store.storage.mvcc.Layout;
import io.quorate.store.storage.mvcc.Meta;
import io.quorate.store.storage.values.ValueFiles.Value;
import java.util.ArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Moves large values from the inner engine to value files, in steps. A sweep ends at the revision
/// that was the newest when it started.
final class Sweep {
  /// The maximum number of entries of `REV` that one step of the sweep examines.
  private static final int STEP = 4_096;

  private final Engine engine;
  private final ValueFiles files;
  private final ValueLog.Sizes sizes;
  private final BooleanSupplier hasRoom;
  private final Bytes end;

  /// The key of `REV` at which the next step begins; null when the sweep is done.
  private @Nullable Bytes next;

  /// Begins a sweep at the key `from` of `REV`.
  ///
  /// @param hasRoom the sweep ends early once this is false
  Sweep(
      Engine engine, ValueFiles files, ValueLog.Sizes sizes, Bytes from, BooleanSupplier hasRoom) {
    this.hasRoom = hasRoom;
    this.engine = engine;
    this.files = files;
    this.sizes = sizes;
    this.end = Layout.revision(Meta.revisions(engine).newest() + 1, 0);
    this.next = from;
  }

  boolean isDone() {
    return next == null;
  }

  /// Moves the next large values to a value file, and returns their total size.
  long step() {
    if (next == null || !hasRoom.getAsBoolean()) {
      next = null;
      return 0;
    }
    var values = new ArrayList<Value>();
    long bytes = 0;
    try (var cursor = engine.cursor(Family.REV, next, end)) {
      for (int i = 0; cursor.isValid() && i < STEP && bytes < sizes.appendBytes(); i++) {
        var stored = cursor.value();
        if (sizes.isLarge(stored) && Pointer.in(stored) == null) {
          values.add(new Value(cursor.key(), stored));
          bytes += stored.length();
        }
        cursor.next();
      }
      next = cursor.isValid() ? cursor.key() : null;
    }
    if (!values.isEmpty()) {
      var batch = new Batch();
      files.append(ValueFiles.Tail.WRITTEN, values, batch);
      engine.write(batch);
    }
    return bytes;
  }
}
