package io.quorate.spring;

import java.time.temporal.TemporalAccessor;
import java.util.Arrays;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.util.ObjectUtils;

/// Turns the keys of Spring's caches into strings that are the same in all instances. `toString()`
/// is not enough, because it may contain an address. It also gives different keys the same text,
/// such as `("a,b", "c")` and `("a", "b,c")`.
final class KeyTexts {
  private KeyTexts() {}

  /// Returns the text of a cache key. A simple key, such as a string or a number, is represented by
  /// its own text. A key with several parts is written as a list, such as `["tea","7"]`.
  static String of(Object key) {
    var plain = plain(key);
    return plain == null || plain.startsWith("[") || plain.startsWith("\"") ? part(key) : plain;
  }

  private static @Nullable String plain(Object key) {
    if (key instanceof String text) {
      return text;
    } else if (key instanceof Enum<?> constant) {
      return constant.name();
    }
    boolean isPlain =
        key instanceof Number
            || key instanceof Boolean
            || key instanceof Character
            || key instanceof UUID
            || key instanceof TemporalAccessor
            || key instanceof Locale
            || key instanceof Currency;
    return isPlain ? key.toString() : null;
  }

  private static String part(@Nullable Object key) {
    if (key == null) {
      return "null";
    }
    var plain = plain(key);
    if (plain != null) {
      return '"' + plain.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    } else if (key instanceof SimpleKey) {
      return part(Objects.requireNonNull(new DirectFieldAccessor(key).getPropertyValue("params")));
    } else if (key instanceof List<?> list) {
      return list(list.stream());
    } else if (key.getClass().isArray()) {
      return list(Arrays.stream(ObjectUtils.toObjectArray(key)));
    } else if (key instanceof Record) {
      var fields = new DirectFieldAccessor(key);
      var values =
          Stream.of(key.getClass().getRecordComponents())
              .map(each -> fields.getPropertyValue(each.getName()));
      return list(Stream.concat(Stream.of(key.getClass().getName()), values));
    }
    throw new IllegalArgumentException(
        ("a %s cannot be the key of a shared cache: use strings, numbers, UUIDs, enum constants,"
                + " dates, or lists and records of these, for example with key = \"#product.id\"")
            .formatted(key.getClass().getName()));
  }

  private static String list(Stream<?> parts) {
    return parts.map(KeyTexts::part).collect(Collectors.joining(",", "[", "]"));
  }
}
