package io.quorate.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.core.ResolvableType;

/// A cached value with its generic type, which the object itself does not show.
///
/// @param type the method's return type, or the type of the stored entry; null if it is not known
/// @param bytes the encoded value; null if it has not been encoded
@SuppressWarnings("ArrayRecordComponent") // the values are never compared
record TypedValue(@Nullable Object get, @Nullable ResolvableType type, byte @Nullable [] bytes)
    implements ValueWrapper {
  TypedValue(@Nullable Object value, @Nullable ResolvableType type) {
    this(value, type, null);
  }
}
