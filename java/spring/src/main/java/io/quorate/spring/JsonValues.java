package io.quorate.spring;

import io.quorate.client.Codec;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;

/// The values of one cache as a line with the name of their type, followed by JSON. That name only
/// selects one of the types that the application has declared for this cache.
final class JsonValues implements Codec<Object> {
  /// These need no declaration.
  private static final Map<String, ResolvableType> PLAIN =
      Stream.of(
              String.class,
              Boolean.class,
              Integer.class,
              Long.class,
              Double.class,
              BigDecimal.class,
              UUID.class,
              byte[].class)
          .map(ResolvableType::forClass)
          .collect(Collectors.toUnmodifiableMap(ResolvableType::toString, Function.identity()));

  private final String cache;
  private final Map<String, ResolvableType> declared;
  private final Json json;

  JsonValues(String cache, Map<String, ResolvableType> declared, Json json) {
    this.cache = cache;
    this.declared = declared;
    this.json = json;
  }

  /// Reads the value back, so that a class that does not fit JSON fails at its first use.
  @Override
  public byte[] encode(Object value) {
    var type = typeOf(value);
    byte[] text;
    Object copy;
    try {
      text = json.write(value, type.getType());
      copy = json.read(text, 0, type.getType());
    } catch (RuntimeException e) {
      throw new IllegalArgumentException(unfit(value, String.valueOf(e.getMessage())), e);
    }
    if (!classesIn(value).equals(classesIn(copy))) {
      throw new IllegalArgumentException(
          unfit(value, "read as " + type + ", it or its elements would have another class"));
    }
    var head = (type + "\n").getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(head.length + text.length).put(head).put(text).array();
  }

  private String unfit(Object value, String why) {
    return ("cache \"%s\" cannot keep a %s as JSON: %s. Return a record or another class that"
            + " Jackson can read, or define a bean of the type CacheCodecs")
        .formatted(cache, value.getClass().getName(), why);
  }

  /// The classes of a value, or of all that it contains. Containers may change their own class.
  private static Set<Class<?>> classesIn(@Nullable Object value) {
    return leaves(value).map(Object::getClass).collect(Collectors.toSet());
  }

  private static Stream<Object> leaves(@Nullable Object value) {
    if (value instanceof Collection<?> all) {
      return all.stream().flatMap(JsonValues::leaves);
    } else if (value instanceof Map<?, ?> map) {
      return Stream.concat(leaves(map.keySet()), leaves(map.values()));
    }
    return Stream.ofNullable(value);
  }

  /// The most specific of the declared types that the value has.
  private ResolvableType typeOf(Object value) {
    var plain = PLAIN.get(value.getClass().getTypeName());
    if (plain != null) {
      return plain;
    }
    var fitting =
        declared.values().stream().filter(each -> each.toClass().isInstance(value)).toList();
    var best = fitting.stream().filter(each -> isMostSpecific(each, fitting)).toList();
    if (fitting.isEmpty()) {
      throw new IllegalArgumentException(
          ("cache \"%s\" does not know the class %s: return it from an annotated method, or add it"
                  + " to spring.cache.quorate.caches.%s.types")
              .formatted(cache, value.getClass().getName(), cache));
    } else if (best.size() != 1) {
      throw new IllegalArgumentException(
          "cache \"%s\" cannot tell these types apart: %s. Give each of them a cache of its own"
              .formatted(
                  cache,
                  fitting.stream()
                      .sorted(Comparator.comparing(ResolvableType::toString))
                      .toList()));
    }
    return best.get(0);
  }

  private static boolean isMostSpecific(ResolvableType type, List<ResolvableType> all) {
    return all.stream().allMatch(other -> other.isAssignableFrom(type));
  }

  @Override
  public Object decode(byte[] bytes) {
    int end = 0;
    while (end < bytes.length && bytes[end] != '\n') {
      end++;
    }
    var name = new String(bytes, 0, end, StandardCharsets.UTF_8);
    var type = declared.getOrDefault(name, PLAIN.get(name));
    if (type == null || end == bytes.length) {
      throw new IllegalArgumentException("the value has none of the types " + declared.keySet());
    }
    return Objects.requireNonNull(json.read(bytes, end + 1, type.getType()), "the JSON is null");
  }
}
