package io.quorate.testing;

import java.lang.reflect.InvocationTargetException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Calendar;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Replaces values of the JDK and of protobuf by simpler ones with the same meaning, which can be
/// compared. The fields of the originals hold caches, and their texts depend on the time zone or
/// leave the content out.
final class Meanings {
  /// The classes that are compared by their `toString()`, because they do not override `equals` but
  /// their texts show their content.
  private static final List<Class<?>> SHOWN_BY_TEXT =
      List.of(
          AtomicBoolean.class,
          AtomicIntegerArray.class,
          AtomicLongArray.class,
          Pattern.class,
          Class.class,
          Throwable.class);

  private Meanings() {}

  /// Returns a simpler equivalent of a value that can be compared, such as the `Instant` of a
  /// `Date`. Returns null if there is none.
  @SuppressWarnings("JavaUtilDate") // users' machines may use `Date`
  static @Nullable Object of(Object value) {
    if (value instanceof Date date) {
      return Instant.ofEpochMilli(date.getTime());
    } else if (value instanceof Calendar calendar) {
      return calendar.toInstant().atZone(calendar.getTimeZone().toZoneId());
    } else if (value instanceof TimeZone zone) {
      return zone.getID();
    } else if (value instanceof ByteBuffer buffer) {
      return remainingOf(buffer);
    } else if (value instanceof AtomicReference<?> reference) {
      return Optional.ofNullable(reference.get());
    } else if (SHOWN_BY_TEXT.stream().anyMatch(type -> type.isInstance(value))) {
      return value.toString();
    }
    return ofProtobuf(value);
  }

  private static byte[] remainingOf(ByteBuffer buffer) {
    var bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  /// Returns a simpler equivalent of a protobuf value. The user's protobuf classes are not the ones
  /// in this jar, so their methods are called by reflection.
  private static @Nullable Object ofProtobuf(Object value) {
    for (var type = value.getClass(); type != null; type = type.getSuperclass()) {
      if (!type.getPackageName().endsWith(".protobuf")) {
        continue;
      }
      switch (type.getSimpleName()) {
        case "AbstractMessage" -> {
          return Map.entry(value.getClass().getSimpleName(), fieldsOf(type, value));
        }
        case "AbstractMessageLite", "ByteString" -> {
          return call(type, "toByteArray", value);
        }
        case "EnumValueDescriptor" -> {
          return call(type, "getNumber", value);
        }
        default -> {}
      }
    }
    return null;
  }

  private static Map<String, Object> fieldsOf(Class<?> messageType, Object message) {
    var fields = new TreeMap<String, Object>();
    ((Map<?, ?>) call(messageType, "getAllFields", message))
        .forEach((field, content) ->
            fields.put(
                (String) call(field.getClass(), "getName", field),
                (Boolean) call(field.getClass(), "isMapField", field)
                    ? new HashSet<>((List<?>) content)
                    : content));
    var unknown = call(messageType, "getUnknownFields", message).toString();
    if (!unknown.isEmpty()) {
      fields.put("(unknown)", unknown);
    }
    return fields;
  }

  private static Object call(Class<?> type, String method, Object target) {
    try {
      return type.getMethod(method).invoke(target);
    } catch (NoSuchMethodException | IllegalAccessException | InvocationTargetException e) {
      throw new IllegalStateException("cannot read a %s of protobuf".formatted(type.getName()), e);
    }
  }
}
