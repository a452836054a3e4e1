package io.quorate.spring;

import io.quorate.client.Codec;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.core.ResolvableType;

/// Encodes the values of one cache: a line with the name and the [shape][Shapes] of their type,
/// followed by JSON. That name only selects one of the types that the application has declared for
/// this cache. Each value is read back before it is stored, so a hit equals what was loaded.
final class JsonValues implements Codec<ValueWrapper> {
  private static final String SHAPE = " #";

  /// The simple types that any cache may hold, even if no annotated method declares them.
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
  private final Map<ResolvableType, String> shapes = new ConcurrentHashMap<>();

  JsonValues(String cache, Map<String, ResolvableType> declared, Json json) {
    this.cache = cache;
    this.declared = declared;
    this.json = json;
  }

  @Override
  public byte[] encode(ValueWrapper wrapper) {
    var value = Objects.requireNonNull(wrapper.get());
    var type = typeOf(value, wrapper instanceof TypedValue typed ? typed.type() : null);
    var unwritable = ValueComparison.unwritablePartOf(value);
    if (unwritable != null) {
      throw refusal(value, "it has " + unwritable);
    }
    byte[] text;
    Object copy;
    try {
      text = json.write(value, type.getType());
      copy = json.read(text, 0, type.getType());
    } catch (RuntimeException e) {
      throw refusal(value, e.getMessage());
    }
    var difference = ValueComparison.differenceOf(value, copy);
    if (difference != null) {
      throw refusal(value, "at a hit, " + type.toClass().getSimpleName() + difference);
    }
    var head = (type + shapeOf(type) + "\n").getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(head.length + text.length).put(head).put(text).array();
  }

  private static IllegalArgumentException refusal(Object value, @Nullable String reason) {
    return new IllegalArgumentException(
        ("a %s cannot be kept as JSON: %s. Return a class without that part, give each interface"
                + " @JsonTypeInfo, or define a bean of the type CacheCodecs")
            .formatted(value.getClass().getName(), reason));
  }

  private String shapeOf(ResolvableType type) {
    var shape = shapes.computeIfAbsent(type, each -> Shapes.fingerprintOf(each.getType()));
    return shape.isEmpty() ? "" : SHAPE + shape;
  }

  /// Returns the most specific type of the value, among the types that are declared for this cache.
  ///
  /// @param returned the return type that the method declares, or null if that is not known
  private ResolvableType typeOf(Object value, @Nullable ResolvableType returned) {
    var plain = PLAIN.get(value.getClass().getTypeName());
    if (plain != null) {
      return plain;
    }
    var fitting =
        declared.values().stream()
            .filter(each -> each.toClass().isInstance(value))
            .filter(each -> returned == null || returned.isAssignableFrom(each))
            .toList();
    var best = fitting.stream().filter(each -> isMostSpecific(each, fitting)).toList();
    if (best.size() == 1) {
      return best.get(0);
    } else if (returned != null) {
      return returned;
    } else if (fitting.isEmpty()) {
      throw new IllegalArgumentException(
          ("cache \"%s\" does not know the class %s: return it from an annotated method, or add it"
                  + " to spring.cache.quorate.caches.%s.types")
              .formatted(cache, value.getClass().getName(), cache));
    }
    throw new IllegalArgumentException(
        "cache \"%s\" cannot tell these types apart: %s. Give each of them a cache of its own"
            .formatted(
                cache,
                fitting.stream().sorted(Comparator.comparing(ResolvableType::toString)).toList()));
  }

  private static boolean isMostSpecific(ResolvableType type, List<ResolvableType> all) {
    return all.stream().allMatch(other -> other.isAssignableFrom(type));
  }

  @Override
  public ValueWrapper decode(byte[] bytes) {
    int end = 0;
    while (end < bytes.length && bytes[end] != '\n') {
      end++;
    }
    var head = new String(bytes, 0, end, StandardCharsets.UTF_8);
    var name = head.contains(SHAPE) ? head.substring(0, head.indexOf(SHAPE)) : head;
    var type = declared.getOrDefault(name, PLAIN.get(name));
    if (type == null || end == bytes.length) {
      throw new IllegalArgumentException("the value has none of the types " + declared.keySet());
    } else if (!head.equals(name + shapeOf(type))) {
      throw new IllegalArgumentException("another version of " + name + " has written the value");
    }
    var value = json.read(bytes, end + 1, type.getType());
    return new TypedValue(Objects.requireNonNull(value, "the JSON is null"), type);
  }
}
