package io.quorate.store;

import io.quorate.store.storage.engine.HeapEngines;

/// Counts an engine's lookups, seeks and steps of cursors.
public class ReadCounter implements HeapEngines.Medium {
  public long steps;

  @Override
  public void onRead() {
    steps++;
  }

  @Override
  public void onWrite(String what) {}

  @Override
  public int batchesFound(int written) {
    return 0;
  }
}
