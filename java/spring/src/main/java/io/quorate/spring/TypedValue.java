package io.quorate.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.core.ResolvableType;

/// A cached value with its generic type, which the object itself does not show.
final class TypedValue extends SimpleValueWrapper {
  private final @Nullable ResolvableType type;

  TypedValue(@Nullable Object value, @Nullable ResolvableType type) {
    super(value);
    this.type = type;
  }

  /// The method's return type, or the type of the stored entry; null if it is not known.
  @Nullable ResolvableType type() {
    return type;
  }
}
