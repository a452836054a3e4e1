package io.quorate.spring;

import io.quorate.client.Codec;
import org.jspecify.annotations.Nullable;

/// A bean of this type replaces JSON as the format of values, for some caches or all.
@FunctionalInterface
public interface CacheCodecs {
  /// Returns the codec for all values of a cache; null for JSON. The codec never sees `null`.
  @Nullable Codec<?> codecOf(String cache);
}
