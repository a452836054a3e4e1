package io.quorate.store.storage;

import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.spans.SpanCopy;
import org.jspecify.annotations.Nullable;

/// The state of a store between two log entries, from which an image is read.
///
/// @param spans the spans (key ranges with their counts of live keys) of exactly this state
/// @param files the engine's own files with this state; null if the image contains the engine's
///   entries instead
public record CopySource(
    Engine.Snapshot snapshot, SpanCopy.Writer spans, Engine.@Nullable Export files) {}
