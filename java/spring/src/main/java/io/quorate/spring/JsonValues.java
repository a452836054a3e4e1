package io.quorate.spring;

import io.quorate.client.Codec;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.core.ResolvableType;

/// Encodes the values of one cache: a line with the name and the [shape][Shapes] of their type,
/// followed by JSON. That name only selects one of the types that the application has declared for
/// this cache. Each value is read back before it is stored, so a hit equals what was loaded.
final class JsonValues implements Codec<ValueWrapper> {
  private static final String SHAPE = " #";
  private static final String ADVICE =
      "Return records or other classes that Jackson can read, and give each interface among them"
          + " @JsonTypeInfo";
  private static final int MAX_REPORTS = 100;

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

  /// The kinds of refused values that have been logged already, so that each kind is logged only
  /// once.
  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  JsonValues(String cache, Map<String, ResolvableType> declared, Json json) {
    this.cache = cache;
    this.declared = declared;
    this.json = json;
  }

  @Override
  public byte[] encode(ValueWrapper wrapper) {
    var value = Objects.requireNonNull(wrapper.get());
    var type = typeOf(value, wrapper instanceof TypedValue typed ? typed.type() : null);
    byte[] text;
    Object copy;
    try {
      text = json.write(value, type.getType());
      copy = json.read(text, 0, type.getType());
    } catch (RuntimeException e) {
      throw new IllegalArgumentException(
          ("cache \"%s\" cannot keep a %s as JSON: %s. %s, or define a bean of the type"
                  + " CacheCodecs")
              .formatted(cache, value.getClass().getName(), e.getMessage(), ADVICE),
          e);
    }
    var difference = ValueComparison.differenceOf(value, copy);
    if (difference != null) {
      throw refusal(type, difference);
    }
    var head = (type + shapeOf(type) + "\n").getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(head.length + text.length).put(head).put(text).array();
  }

  private RefusedValueException refusal(ResolvableType type, String difference) {
    var message =
        ("cache \"%s\" refuses a value, because at a hit %s%s. Let Jackson write and read it as it"
                + " is, return a class without it, or define a bean of the type CacheCodecs")
            .formatted(cache, type.toClass().getSimpleName(), difference);
    if (reported.size() < MAX_REPORTS && reported.add(message.replaceAll("\\d+", ""))) {
      LogFactory.getLog(QuorateCacheManager.class).warn(message);
    }
    return new RefusedValueException(message);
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
