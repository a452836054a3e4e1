package io.quorate.spring;

import io.quorate.client.Codec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.support.SimpleValueWrapper;

/// Wraps a codec so that it also handles `null`, because Spring caches null results too. `null` is
/// stored as an empty array, and any other value is prefixed with an equals sign.
record NullableValues(Codec<ValueWrapper> codec) implements Codec<ValueWrapper> {
  private static final byte PRESENT = '=';

  /// Wraps a codec that the application has supplied, so that it also handles `null`.
  @SuppressWarnings("unchecked") // the application has promised that the codec takes all values
  static <V> NullableValues of(Codec<V> own) {
    return new NullableValues(
        Codec.of(
            wrapper -> own.encode((V) Objects.requireNonNull(wrapper.get())),
            bytes -> new SimpleValueWrapper(own.decode(bytes))));
  }

  @Override
  public byte[] encode(ValueWrapper wrapper) {
    if (wrapper instanceof TypedValue typed && typed.bytes() != null) {
      return typed.bytes();
    } else if (wrapper.get() == null) {
      return new byte[0];
    }
    var bytes = codec.encode(wrapper);
    return ByteBuffer.allocate(1 + bytes.length).put(PRESENT).put(bytes).array();
  }

  @Override
  public ValueWrapper decode(byte[] bytes) {
    if (bytes.length == 0) {
      return new SimpleValueWrapper(null);
    } else if (bytes[0] != PRESENT) {
      throw new IllegalArgumentException("the value was not written by Spring's cache manager");
    }
    return codec.decode(Arrays.copyOfRange(bytes, 1, bytes.length));
  }
}
