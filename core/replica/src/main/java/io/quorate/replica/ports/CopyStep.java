package io.quorate.replica.ports;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads a part of an image or a snapshot on a worker. If the data are damaged, only that copy
/// fails. The node keeps running, because its groups may need its vote. The node still stops if a
/// command or a read needs the damaged data.
///
/// @param <T> the part
public final class CopyStep<T extends @Nullable Object> implements Runnable {
  private final Supplier<T> read;
  private @Nullable T part;
  private @Nullable String damage;

  public CopyStep(Supplier<T> read) {
    this.read = read;
  }

  @Override
  public void run() {
    try {
      part = read.get();
    } catch (StateException e) {
      if (!e.isDamage()) {
        throw e;
      }
      damage = String.valueOf(e.getMessage());
    }
  }

  public @Nullable T part() {
    return part;
  }

  /// Returns a description of the damage that this step has found in the data; null if it could
  /// read its part of the image or snapshot.
  public @Nullable String damage() {
    return damage;
  }
}
