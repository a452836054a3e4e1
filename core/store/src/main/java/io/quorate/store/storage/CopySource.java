package io.quorate.store.storage;

import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.spans.SpanCopy;
import org.jspecify.annotations.Nullable;

/// A state between two entries, from which an image is read.
///
/// @param spans the spans of exactly this state
/// @param files the engine's own files with this state; null if the image has the entries instead
public record CopySource(
    Engine.Snapshot snapshot, SpanCopy.Writer spans, Engine.@Nullable Export files) {}
