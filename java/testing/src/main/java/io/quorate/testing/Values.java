package io.quorate.testing;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Turns values into texts that can be compared, kept and shown. A user's class needs neither
/// `equals` nor `toString`, because its fields are read.
final class Values {
  private static final int MAX_DEPTH = 100;
  private static final int MAX_OBJECTS = 100_000;
  private static final int EXCERPT = 100;

  private final Class<?> machineClass;

  Values(Class<?> machineClass) {
    this.machineClass = machineClass;
  }

  /// Like `equals`, it ignores the order in sets and maps.
  String describe(@Nullable Object value) {
    return new Writer(false).write(value);
  }

  /// The field of a machine at one moment.
  ///
  /// @param ordered its text with the order of sets and maps
  record FieldValue(String content, String ordered, boolean isHashed) {}

  /// The fields of a machine at one moment, by their names.
  record State(Map<String, FieldValue> fields) {

    /// Names the first field that differs. Another content comes before another order.
    Optional<String> changeTo(State other) {
      return firstChange(other, FieldValue::content)
          .map(name -> "the field " + name + values(name, other, FieldValue::content))
          .or(() -> firstChange(other, FieldValue::ordered).map(name -> order(name, other)));
    }

    private String order(String name, State other) {
      return "the order in the field "
          + name
          + values(name, other, FieldValue::ordered)
          + (requireNonNull(fields.get(name)).isHashed
              ? ".\nThe order of a hash set or map depends on its past: use a TreeSet or TreeMap"
              : "");
    }

    private Optional<String> firstChange(State other, Function<FieldValue, String> part) {
      return fields.keySet().stream()
          .filter(name -> !text(name, part).equals(other.text(name, part)))
          .findFirst();
    }

    private String text(String name, Function<FieldValue, String> part) {
      return Optional.ofNullable(fields.get(name)).map(part).orElse("");
    }

    private String values(String name, State other, Function<FieldValue, String> part) {
      var before = text(name, part);
      var after = other.text(name, part);
      return ":\n%s becomes %s".formatted(excerpt(before, after), excerpt(after, before));
    }
  }

  State fieldsOf(Object machine) {
    var fields = new LinkedHashMap<String, FieldValue>();
    for (var field : instanceFields(machine.getClass())) {
      var value = valueOf(field, machine);
      var ordered = new Writer(true);
      fields.put(
          nameOf(field),
          new FieldValue(describe(value), ordered.write(value), ordered.hasHashTable));
    }
    return new State(fields);
  }

  static String nameOf(Field field) {
    return field.getDeclaringClass().getSimpleName() + "." + field.getName();
  }

  /// @param owner null for a static field
  static @Nullable Object valueOf(Field field, @Nullable Object owner) {
    try {
      field.setAccessible(true);
      return field.get(owner);
    } catch (IllegalAccessException | InaccessibleObjectException e) {
      return owner != null && overrides(owner.getClass(), "toString") ? owner.toString() : "?";
    }
  }

  /// A short part of a text, around its first difference from another one.
  static String excerpt(String text, String other) {
    if (text.length() <= EXCERPT) {
      return text;
    }
    int difference = Math.max(0, Arrays.mismatch(text.toCharArray(), other.toCharArray()));
    int from = Math.max(0, difference - EXCERPT / 2);
    int to = Math.min(text.length(), from + EXCERPT);
    return (from > 0 ? "..." : "") + text.substring(from, to) + (to < text.length() ? "..." : "");
  }

  /// Whether a class is in the same jar or folder as the machine.
  static boolean isBeside(Class<?> machineClass, Class<?> type) {
    return Objects.equals(
        type.getProtectionDomain().getCodeSource(),
        machineClass.getProtectionDomain().getCodeSource());
  }

  private static boolean isOfJdk(Class<?> type) {
    return type.getName().startsWith("java.");
  }

  private static boolean overrides(Class<?> type, String method, Class<?>... parameters) {
    try {
      return !type.getMethod(method, parameters).getDeclaringClass().equals(Object.class);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
  }

  private static List<Field> instanceFields(Class<?> type) {
    var fields = new ArrayList<Field>();
    for (var each = type; !isOfJdk(each); each = each.getSuperclass()) {
      Stream.of(each.getDeclaredFields())
          .filter(field -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic())
          .forEach(fields::add);
    }
    return fields;
  }

  private final class Writer {
    private final boolean keepsOrder;
    private final Set<Object> path = Collections.newSetFromMap(new IdentityHashMap<>());
    private int objects;
    boolean hasHashTable;

    Writer(boolean keepsOrder) {
      this.keepsOrder = keepsOrder;
    }

    String write(@Nullable Object value) {
      if (value == null || value instanceof Number || value instanceof Enum<?>) {
        return String.valueOf(value);
      } else if (value instanceof CharSequence) {
        return "\"" + value + "\"";
      } else if (path.size() > MAX_DEPTH || ++objects > MAX_OBJECTS || !path.add(value)) {
        return "...";
      }
      var text = writeObject(value);
      path.remove(value);
      return text;
    }

    private String writeObject(Object value) {
      var type = value.getClass();
      hasHashTable |= type.getSimpleName().matches("(Concurrent|Identity)?Hash(Map|Set)");
      if (type.isArray()) {
        return writeAll(
            IntStream.range(0, Array.getLength(value)).mapToObj(i -> Array.get(value, i)), true);
      } else if (value instanceof Map<?, ?> map) {
        return writeAll(map.entrySet().stream(), keepsOrder);
      } else if (value instanceof Collection<?> all) {
        return writeAll(all.stream(), keepsOrder || !(all instanceof Set<?>));
      } else if (value instanceof Map.Entry<?, ?> entry) {
        return write(entry.getKey()) + "=" + write(entry.getValue());
      } else if (value instanceof Optional<?> optional) {
        return "Optional" + writeAll(optional.stream(), true);
      } else if (isOfJdk(type)) {
        return overrides(type, "toString") ? value.toString() : type.getSimpleName();
      }
      return writeOwn(value, type);
    }

    /// An object of a library that has no `equals`, such as a connection, shows only its class.
    private String writeOwn(Object value, Class<?> type) {
      boolean isValue = overrides(type, "equals", Object.class);
      if (type.isHidden()) {
        return "a function";
      } else if (type.isRecord()
          || isBeside(machineClass, type)
          || (isValue && !overrides(type, "toString"))) {
        return instanceFields(type).stream()
            .map(field -> field.getName() + "=" + write(valueOf(field, value)))
            .collect(Collectors.joining(", ", type.getSimpleName() + "[", "]"));
      }
      return isValue ? value.toString() : type.getSimpleName();
    }

    private String writeAll(Stream<?> elements, boolean isOrdered) {
      var texts = elements.map(this::write);
      return (isOrdered ? texts : texts.sorted()).collect(Collectors.joining(", ", "[", "]"));
    }
  }
}
