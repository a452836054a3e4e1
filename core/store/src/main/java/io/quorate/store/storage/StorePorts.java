package io.quorate.store.storage;

import io.quorate.replica.ports.Worker;
import io.quorate.store.storage.engine.Engines;
import io.quorate.store.storage.engine.Readers;
import io.quorate.store.storage.values.PointerCache;
import org.jspecify.annotations.Nullable;

/// What a store depends on.
///
/// @param storage the worker that writes to engines
/// @param readers the workers that read from engines
/// @param shared the memory that the store shares with others, if any
/// @param pointers the store's part of the node's cache of pointers
public record StorePorts(
    Engines engines,
    Worker storage,
    Readers readers,
    @Nullable SharedMemory shared,
    PointerCache.Part pointers) {
  /// The ports of a store that has one reader, and shares no memory.
  public StorePorts(Engines engines, Worker storage, Worker reader) {
    this(engines, storage, Readers.of(reader), null, PointerCache.small());
  }
}
