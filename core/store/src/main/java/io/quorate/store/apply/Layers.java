package io.quorate.store.apply;

import io.quorate.store.cache.LiveKeyCache;
import io.quorate.store.engine.Readers;
import io.quorate.store.engine.SharedEngine;
import io.quorate.store.memtable.LayeredKeys;
import io.quorate.store.memtable.MemtableFlusher;
import io.quorate.store.memtable.Memtables;
import io.quorate.store.spans.Spans;

/// The layers that hold the state of a store, and the parts that move data between them.
public record Layers(
    SharedEngine engine,
    Readers readers,
    Spans spans,
    Memtables memtables,
    LiveKeyCache cache,
    LayeredKeys keys,
    MemtableFlusher flusher,
    Fetcher fetcher) {}
