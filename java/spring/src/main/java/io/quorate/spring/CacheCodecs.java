package io.quorate.spring;

import io.quorate.client.Codec;
import org.jspecify.annotations.Nullable;

/// Supplies the codecs for cached values. A bean of this type replaces JSON as their format, for
/// some caches or for all.
@FunctionalInterface
public interface CacheCodecs {
  /// Returns the codec for all values of a cache; null for JSON. The codec never sees `null`.
  @Nullable Codec<?> codecOf(String cache);
}
