package io.quorate.store.storage.engine;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Changes that an [Engine] applies atomically. If a key occurs twice, the later change wins.
public final class Batch {
  /// A put or a delete.
  ///
  /// @param value null to delete the key
  public record Operation(Engine.Family family, Bytes key, @Nullable Bytes value) {}

  private final List<Operation> changes = new ArrayList<>();

  public void put(Engine.Family family, Bytes key, Bytes value) {
    changes.add(new Operation(family, key, value));
  }

  public void remove(Engine.Family family, Bytes key) {
    changes.add(new Operation(family, key, null));
  }

  public void add(Operation change) {
    changes.add(change);
  }

  public boolean isEmpty() {
    return changes.isEmpty();
  }

  public List<Operation> changes() {
    return changes;
  }
}
