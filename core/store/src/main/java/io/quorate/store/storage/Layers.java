package io.quorate.store.storage;

import io.quorate.store.storage.cache.LiveKeyCache;
import io.quorate.store.storage.engine.Readers;
import io.quorate.store.storage.engine.SharedEngine;
import io.quorate.store.storage.memtable.LayeredKeys;
import io.quorate.store.storage.memtable.MemtableFlusher;
import io.quorate.store.storage.memtable.Memtables;
import io.quorate.store.storage.spans.Spans;

/// The layers that hold the state of a store, and the flusher that moves data between them.
public record Layers(
    SharedEngine engine,
    Readers readers,
    Spans spans,
    Memtables memtables,
    LiveKeyCache cache,
    LayeredKeys keys,
    MemtableFlusher flusher) {}
