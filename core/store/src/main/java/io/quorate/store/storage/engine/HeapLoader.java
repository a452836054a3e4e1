package io.quorate.store.storage.engine;

import static io.quorate.base.InvariantException.require;

import io.quorate.base.Bytes;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Loads an engine on the heap. It writes short sorted files, so that a simulated crash can fall
/// between two of them.
final class HeapLoader implements Engine.Loader {
  private static final int FILE_ENTRIES = 50;

  private final Engine.Family family;
  private final Consumer<Batch> ingest;
  private Batch file = new Batch();
  private @Nullable Bytes last;

  HeapLoader(Engine.Family family, Consumer<Batch> ingest) {
    this.family = family;
    this.ingest = ingest;
  }

  @Override
  public void add(Bytes key, Bytes value) {
    require(last == null || last.compareTo(key) < 0, "the key %s is loaded after %s", key, last);
    last = key;
    file.put(family, key.compact(), value.compact());
    if (file.changes().size() == FILE_ENTRIES) {
      finish();
    }
  }

  @Override
  public void finish() {
    if (!file.isEmpty()) {
      ingest.accept(file);
      file = new Batch();
    }
  }

  @Override
  public void close() {}
}
