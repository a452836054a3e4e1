package io.quorate.store.storage;

import io.quorate.base.FeatureLevel;
import io.quorate.store.storage.engine.Engine;
import io.quorate.store.storage.spans.SpanCopy;
import org.jspecify.annotations.Nullable;

/// A state between two entries, from which an image is read.
///
/// @param spans the spans of exactly this state; null if the image has none
/// @param files the engine's own files with this state; null if the image has the entries instead
public record CopySource(
    Engine.Snapshot snapshot, SpanCopy.@Nullable Writer spans, Engine.@Nullable Export files) {
  /// The source of an image that versions before [FeatureLevel#ENGINE_FILES] can read.
  public CopySource(Engine.Snapshot snapshot) {
    this(snapshot, null, null);
  }
}
