package io.quorate.testing;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Turns values into strings that can be compared, kept and shown. A user's class needs neither
/// `equals` nor `toString`, because its fields are read.
///
/// - A user's class is compared by all fields. If it has `equals`, a field that only caches a
///   getter's result does not count.
/// - Lists, queues, and linked and sorted collections are compared in order, and other collections
///   in any order.
/// - A library's class is compared by `toString` if it has both that method and `equals`.
/// - A stream, function or future fails the test.
final class Values {
  private static final int MAX_DEPTH = 200;
  private static final int MAX_OBJECTS = 1_000_000;
  private static final int EXCERPT = 100;

  private final Class<?> machineClass;
  private @Nullable String uncomparable;

  Values(Class<?> machineClass) {
    this.machineClass = machineClass;
  }

  /// Describes the first value that could not be compared because its text does not show its
  /// content. Returns nothing if all values so far could be compared.
  Optional<String> uncomparable() {
    return Optional.ofNullable(uncomparable);
  }

  private String cannotCompare(String what) {
    if (uncomparable == null) {
      uncomparable = what;
    }
    return "(" + what + ")";
  }

  /// Turns a value into text. It ignores the order in containers that promise none.
  String describe(@Nullable Object value) {
    return new Writer(false).write(value);
  }

  /// The value of one field of a machine at one moment, as text.
  ///
  /// @param ordered the field's text, including the iteration order of sets and maps
  record FieldValue(String content, String ordered, boolean isHashed) {}

  /// The fields of a machine at one moment, by their names.
  record State(Map<String, FieldValue> fields) {

    State only(String name) {
      return new State(Map.of(name, requireNonNull(fields.get(name))));
    }

    /// Names the first field that differs. A difference in content is reported in preference to one
    /// in order.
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
              ? ".\n"
                  + "The order of a hash set or map depends on the history of its changes: use a"
                  + " TreeSet or TreeMap"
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

  /// Reads a field by reflection, and returns `"?"` if it is not accessible.
  ///
  /// @param owner the object that has the field, or null for a static field
  static @Nullable Object valueOf(Field field, @Nullable Object owner) {
    try {
      field.setAccessible(true);
      return field.get(owner);
    } catch (IllegalAccessException | InaccessibleObjectException e) {
      return "?";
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
    var loader = type.getClassLoader();
    return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
  }

  private static boolean overrides(Class<?> type, String method, Class<?>... parameters) {
    try {
      return !type.getMethod(method, parameters).getDeclaringClass().equals(Object.class);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
  }

  static List<Field> instanceFields(Class<?> type) {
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
    private final IdentityHashMap<Object, Integer> path = new IdentityHashMap<>();
    private int objects;
    boolean hasHashTable;

    Writer(boolean keepsOrder) {
      this.keepsOrder = keepsOrder;
    }

    String write(@Nullable Object value) {
      if (value == null || (value instanceof Number && isOfJdk(value.getClass()))) {
        return String.valueOf(value);
      } else if (value instanceof Enum<?> constant) {
        return constant.name();
      } else if (value instanceof CharSequence) {
        return "\"" + value.toString().replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
      } else if (path.size() > MAX_DEPTH) {
        return cannotCompare("a value with more than %s levels".formatted(MAX_DEPTH));
      } else if (++objects > MAX_OBJECTS) {
        return cannotCompare("a value with more than %s objects".formatted(MAX_OBJECTS));
      }
      var level = path.putIfAbsent(value, path.size());
      if (level != null) {
        return "(the object at level %s)".formatted(level);
      }
      var text = writeObject(value);
      path.remove(value);
      return text;
    }

    private String writeObject(Object value) {
      var type = value.getClass();
      hasHashTable |= type.getSimpleName().matches("(Concurrent|Identity)?Hash(Map|Set)");
      var meaning = Meanings.of(value);
      if (meaning != null) {
        return write(meaning);
      } else if (type.isArray()) {
        return writeAll(
            IntStream.range(0, Array.getLength(value)).mapToObj(i -> Array.get(value, i)), true);
      } else if (value instanceof Map<?, ?> map) {
        return writeAll(map.entrySet().stream(), keepsOrder || map instanceof SequencedMap<?, ?>);
      } else if (value instanceof Collection<?> all) {
        return writeAll(all.stream(), keepsOrder || isOrdered(all));
      } else if (value instanceof Map.Entry<?, ?> entry) {
        return write(entry.getKey()) + "=" + write(entry.getValue());
      } else if (value instanceof Optional<?> optional) {
        return "Optional" + writeAll(optional.stream(), true);
      } else if (isOfJdk(type)) {
        return isShownValue(type) ? value.toString() : cannotCompare("a " + type.getName());
      }
      return writeOwn(value, type);
    }

    /// Whether the order of a collection's elements matters in a comparison. The order of a
    /// priority queue does not matter, because the queue iterates in the order of its heap, which
    /// depends on its history.
    private static boolean isOrdered(Collection<?> all) {
      return all instanceof SequencedCollection<?>
          || (all instanceof Queue<?>
              && !(all instanceof PriorityQueue<?> || all instanceof PriorityBlockingQueue<?>));
    }

    private static boolean isShownValue(Class<?> type) {
      return overrides(type, "equals", Object.class) && overrides(type, "toString");
    }

    /// Turns an object into text by listing its fields. For an object of a library's class,
    /// `toString()` is used instead if possible, because its fields may be caches.
    private String writeOwn(Object value, Class<?> type) {
      if (type.isHidden()) {
        return cannotCompare("a function");
      } else if (!type.isRecord() && !isBeside(machineClass, type) && isShownValue(type)) {
        return value.toString();
      }
      return instanceFields(type).stream()
          .filter(field -> !MemoFields.contains(field))
          .map(field -> field.getName() + "=" + writeField(field, value))
          .collect(Collectors.joining(", ", type.getSimpleName() + "[", "]"));
    }

    private String writeField(Field field, Object owner) {
      return field.trySetAccessible()
          ? write(valueOf(field, owner))
          : cannotCompare("the field %s, whose module is closed".formatted(nameOf(field)));
    }

    private String writeAll(Stream<?> elements, boolean isOrdered) {
      var texts = elements.map(this::write);
      return (isOrdered ? texts : texts.sorted()).collect(Collectors.joining(", ", "[", "]"));
    }
  }
}
