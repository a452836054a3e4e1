package io.quorate.spring;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Period;
import java.time.ZoneId;
import java.time.temporal.TemporalAccessor;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/// Turns the keys of Spring's caches into strings that are the same in all instances. `toString()`
/// is not enough, because it may contain an address. It also gives different keys the same text,
/// such as `("a,b", "c")` and `("a", "b,c")`.
///
/// A *simple* key consists only of plain values, lists, arrays and records. It is written without
/// classes, such as `tea` or `["tea","7"]`, and its text must never change, because all versions
/// must evict the same entries. In any other key, each part has its class, such as
/// `[Set:[java.lang.Long:"7"]]`.
final class KeyTexts {
  /// Keeps the requests that name a key several times within the size that a node accepts.
  private static final int MAX_LENGTH = 50_000;

  private static final Pattern URI_ESCAPE = Pattern.compile("%\\p{XDigit}{2}");
  private static final Pattern KOTLIN_COMPONENT = Pattern.compile("component\\d+\\b.*");

  private KeyTexts() {}

  /// Returns the text of a cache key.
  ///
  /// @throws IllegalArgumentException if equal keys might get different texts, or the store cannot
  ///   keep the text
  static String of(Object key) {
    var plain = plain(key);
    boolean isBare = plain != null && !plain.startsWith("[") && !plain.startsWith("\"");
    var text = plain != null && isBare ? plain : part(key, isSimple(key));
    if (text.length() > MAX_LENGTH || !StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw new IllegalArgumentException(
          "a key is longer than %s characters, or has half of a surrogate pair"
              .formatted(MAX_LENGTH));
    }
    return text;
  }

  private static @Nullable String plain(Object key) {
    if (key instanceof Enum<?> constant) {
      return constant.name();
    }
    boolean isPlain =
        key instanceof String
            || key instanceof Number
            || key instanceof Boolean
            || key instanceof Character
            || key instanceof UUID
            || key instanceof TemporalAccessor
            || key instanceof Locale
            || key instanceof Currency;
    return isPlain ? key.toString() : null;
  }

  private static boolean isSimple(@Nullable Object key) {
    if (key == null || plain(key) != null) {
      return true;
    }
    var parts = sequence(key);
    return parts != null && parts.allMatch(KeyTexts::isSimple);
  }

  private static String part(@Nullable Object key, boolean isSimple) {
    if (key == null) {
      return "null";
    }
    var plain = plain(key);
    String content;
    if (plain != null) {
      content = '"' + plain.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    } else {
      var texts =
          Objects.requireNonNullElseGet(sequence(key), () -> partsOf(key))
              .map(each -> part(each, isSimple));
      boolean isUnordered = key instanceof Set || key instanceof Map;
      content = (isUnordered ? texts.sorted() : texts).collect(Collectors.joining(","));
    }
    if (isSimple) {
      return plain != null ? content : "[" + content + "]";
    }
    return "[" + kindOf(key) + ":" + content + "]";
  }

  /// The name that a key shares with all keys that can be equal to it.
  private static String kindOf(Object key) {
    return Stream.of(List.class, Set.class, Map.class, Date.class)
        .filter(kind -> kind.isInstance(key))
        .findFirst()
        .map(Class::getSimpleName)
        .orElse(
            (key instanceof Enum<?> constant ? constant.getDeclaringClass() : key.getClass())
                .getTypeName());
  }

  /// The parts of a list, an array or a record; null for other keys.
  private static @Nullable Stream<?> sequence(Object key) {
    if (key instanceof SimpleKey) {
      return sequence(requireNonNull(new DirectFieldAccessor(key).getPropertyValue("params")));
    } else if (key instanceof List<?> list) {
      return list.stream();
    } else if (key.getClass().isArray()) {
      return Arrays.stream(ObjectUtils.toObjectArray(key));
    } else if (key instanceof Record) {
      var names = Stream.of(key.getClass().getRecordComponents()).map(each -> each.getName());
      return Stream.concat(Stream.of(key.getClass().getName()), fields(key, names));
    }
    return null;
  }

  private static Stream<?> fields(Object key, Stream<String> names) {
    return names.map(new DirectFieldAccessor(key)::getPropertyValue);
  }

  private static Stream<?> partsOf(Object key) {
    var type = key.getClass();
    if (key instanceof Set<?> set) {
      return set.stream();
    } else if (key instanceof Map<?, ?> map) {
      return map.entrySet().stream().map(each -> Arrays.asList(each.getKey(), each.getValue()));
    } else if (key instanceof Optional<?> optional) {
      return optional.stream();
    } else if (key instanceof Date date) {
      return Stream.of(Dates.instantOf(date));
    } else if (key instanceof Duration || key instanceof Period || key instanceof ZoneId) {
      return Stream.of(key.toString());
    } else if (key instanceof URI uri) {
      return partsOfUri(uri);
    } else if (SpringData.KEYS.contains(type)) {
      return fields(key, Shapes.fieldsOf(type).stream().map(Field::getName).sorted());
    } else if (Stream.of(type.getDeclaredAnnotations())
            .anyMatch(each -> each.annotationType().getName().equals("kotlin.Metadata"))
        && ClassUtils.hasAtLeastOneMethodWithName(type, "copy")) {
      // The `equals` of a data class compares its components, which need not be all its fields.
      var components =
          Stream.of(type.getDeclaredMethods())
              .filter(each -> KOTLIN_COMPONENT.matcher(each.getName()).matches())
              .filter(each -> !each.isBridge() && each.trySetAccessible())
              .sorted(Comparator.comparing(Method::getName))
              .toList();
      if (!components.isEmpty()) {
        return components.stream().map(each -> ReflectionUtils.invokeMethod(each, key));
      }
    }
    throw new IllegalArgumentException(
        "a %s cannot be a key: use a record, or name its identity, as in key = \"#product.id\""
            .formatted(type.getName()));
  }

  /// The parts of a URI, with one case where its `equals` ignores the case.
  private static Stream<?> partsOfUri(URI uri) {
    UnaryOperator<@Nullable String> lower =
        text -> text == null ? null : text.toLowerCase(Locale.ROOT);
    var rest = uri.isOpaque() ? uri.getRawSchemeSpecificPart() : uri.getRawPath();
    var user = uri.getHost() == null ? uri.getRawAuthority() : uri.getRawUserInfo();
    var host = lower.apply(uri.getHost());
    return Stream.of(
            lower.apply(uri.getScheme()),
            user,
            host,
            "" + uri.getPort(),
            rest,
            uri.getRawQuery(),
            uri.getRawFragment())
        .map(each ->
            each == null
                ? null
                : URI_ESCAPE.matcher(each).replaceAll(code -> lower.apply(code.group())));
  }
}
