package io.quorate.spring;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.net.URL;
import java.nio.file.Path;
import java.util.AbstractMap.SimpleEntry;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.BaseStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.util.ReflectionUtils;

/// Finds the first place at which a value differs from its copy. It compares all fields, because
/// `equals` may be missing or may leave fields out. A container may change its class, but not its
/// kind or its order.
final class ValueComparison {
  /// Maps each object that is currently being compared to its copy. This stops the recursion in
  /// cyclic object graphs.
  private final IdentityHashMap<Object, Object> open = new IdentityHashMap<>();

  private ValueComparison() {}

  /// Compares a value with its copy, and describes the first difference.
  ///
  /// @return the path and the problem, such as `.owner.name would be null`; null if both are equal
  static @Nullable String differenceOf(Object value, @Nullable Object copy) {
    return new ValueComparison().compare(value, copy);
  }

  /// Describes a part of a value that must not be written, or returns null if there is none.
  /// Writing a lazy part of Hibernate could load much of the database, and writing an iterator
  /// would leave it empty for the caller.
  static @Nullable String unwritablePartOf(Object value) {
    var seen = Collections.newSetFromMap(new IdentityHashMap<>());
    var waiting = new ArrayDeque<>(List.of(value));
    while (!waiting.isEmpty()) {
      var next = waiting.remove();
      if (isLazy(next)) {
        return "a lazy part of Hibernate, " + next.getClass().getName();
      } else if (mayBeReadOnlyOnce(next)) {
        return "a part that can be read only once, " + next.getClass().getName();
      }
      partsOf(next).filter(each -> each != null && seen.add(each)).forEach(waiting::add);
    }
    return null;
  }

  private static boolean isLazy(Object value) {
    var name = value.getClass().getName();
    return name.contains("$HibernateProxy")
        || (name.startsWith("org.hibernate.collection.")
            && Boolean.FALSE.equals(
                new DirectFieldAccessor(value).getPropertyValue("initialized")));
  }

  private static boolean mayBeReadOnlyOnce(Object value) {
    if (value instanceof Iterable && !(value instanceof Collection || value instanceof Path)) {
      return isOfJdk(value) || value.getClass().isSynthetic();
    }
    return value instanceof Iterator
        || value instanceof BaseStream
        || value.getClass().getName().startsWith("kotlin.sequences.");
  }

  private static Stream<?> partsOf(Object value) {
    if (value instanceof Map<?, ?> map) {
      return Stream.concat(map.keySet().stream(), map.values().stream());
    } else if (value instanceof Collection || value instanceof Object[]) {
      return elementsOf(value).stream();
    } else if (value instanceof Optional<?> optional) {
      return optional.stream();
    } else if (value instanceof AtomicReference<?> reference) {
      return Stream.ofNullable(reference.get());
    } else if (value instanceof Map.Entry<?, ?> entry && isOfJdk(value)) {
      return Stream.of(entry.getKey(), entry.getValue());
    }
    return Shapes.fieldsOf(value.getClass()).stream()
        .filter(field -> field.canAccess(value))
        .map(field -> ReflectionUtils.getField(field, value));
  }

  @SuppressWarnings("ReferenceEquality")
  private @Nullable String compare(@Nullable Object value, @Nullable Object copy) {
    if (value == copy) {
      return null;
    } else if (value == null || copy == null) {
      return copy == null ? " would be null" : " would no longer be null";
    } else if (open.containsKey(value)) {
      return open.get(value) == copy ? null : " would refer to another object";
    }
    open.put(value, copy);
    try {
      return compareContent(value, copy);
    } finally {
      open.remove(value);
    }
  }

  private @Nullable String compareContent(Object value, Object copy) {
    if (!kindOf(value).equals(kindOf(copy))) {
      return " would have another class: %s instead of %s"
          .formatted(copy.getClass().getTypeName(), value.getClass().getTypeName());
    } else if (value instanceof Optional<?> optional) {
      return compare(optional.orElse(null), ((Optional<?>) copy).orElse(null));
    } else if (value instanceof Map.Entry<?, ?> entry && isOfJdk(value)) {
      var other = (Map.Entry<?, ?>) copy;
      var ofKey = compare(entry.getKey(), other.getKey());
      return ofKey != null ? ".key" + ofKey : compare(entry.getValue(), other.getValue());
    } else if (value instanceof byte[] bytes) {
      return Arrays.equals(bytes, (byte[]) copy) ? null : " would change";
    } else if (value.getClass().isArray()) {
      return compareInOrder(elementsOf(value), elementsOf(copy));
    } else if (value instanceof Collection || value instanceof Map) {
      var ofElements = compareContainers(value, copy);
      return ofElements != null || value.getClass() != copy.getClass()
          ? ofElements
          : compareFields(value, copy);
    } else if (value instanceof Enum || isOfJdk(value)) {
      return areEqual(value, copy) ? null : " would change";
    }
    return Shapes.inheritsJdkState(value.getClass()) && !value.equals(copy)
        ? " would change"
        : compareFields(value, copy);
  }

  private static Object kindOf(Object value) {
    if (value instanceof Map) {
      return Map.class;
    } else if (value instanceof Collection) {
      return Collection.class;
    }
    return (value instanceof Map.Entry && isOfJdk(value)) ? Map.Entry.class : value.getClass();
  }

  private static boolean isOfJdk(Object value) {
    return Shapes.isOfJdk(value.getClass());
  }

  /// Whether two simple values are equal. Character sequences, numbers and URLs are compared by
  /// their text, because string builders and atomic numbers do not override `equals`, and the
  /// `equals` of a URL asks DNS.
  private static boolean areEqual(Object value, Object copy) {
    return (value instanceof CharSequence || value instanceof Number || value instanceof URL)
        ? value.toString().equals(copy.toString())
        : value.equals(copy);
  }

  private @Nullable String compareContainers(Object value, Object copy) {
    if ((value instanceof Set) != (copy instanceof Set)) {
      return " would be a %s".formatted(copy instanceof Set ? "set" : "list");
    }
    var order = comparatorOf(value);
    if (order != null && !order.equals(comparatorOf(copy))) {
      return " would lose its comparator";
    }
    var elements = elementsOf(value);
    var copies = elementsOf(copy);
    var inOrder = compareInOrder(elements, copies);
    if (inOrder == null || elements.size() != copies.size() || !isPermutation(value, copy)) {
      return inOrder;
    }
    return isOrdered(value) ? " would have another order" : null;
  }

  private static @Nullable Object comparatorOf(Object container) {
    if (container instanceof SortedSet<?> set) {
      return set.comparator();
    }
    return container instanceof SortedMap<?, ?> map ? map.comparator() : null;
  }

  /// Whether the order of a container's elements matters in the comparison. For an unknown class of
  /// container, it is assumed to matter.
  private static boolean isOrdered(Object container) {
    return !isOfJdk(container)
        || List.of(
                List.class,
                Queue.class,
                SortedSet.class,
                SortedMap.class,
                LinkedHashSet.class,
                LinkedHashMap.class,
                EnumSet.class,
                EnumMap.class)
            .stream()
            .anyMatch(type -> type.isInstance(container));
  }

  /// Whether two containers have the same elements in any order. The elements are paired by their
  /// own `equals`, as a hashed container would pair them.
  private boolean isPermutation(Object value, Object copy) {
    var unpaired = new LinkedHashMap<@Nullable Object, @Nullable Object>();
    elementsOf(copy).forEach(each -> unpaired.put(identityIn(copy, each), each));
    return elementsOf(value).stream()
        .allMatch(each -> compare(each, unpaired.remove(identityIn(value, each))) == null);
  }

  private static @Nullable Object identityIn(Object container, @Nullable Object element) {
    return container instanceof Map && element instanceof Map.Entry<?, ?> entry
        ? entry.getKey()
        : element;
  }

  private static List<? extends @Nullable Object> elementsOf(Object container) {
    if (container instanceof Map<?, ?> map) {
      return map.entrySet().stream().map(SimpleEntry<Object, Object>::new).toList();
    } else if (container instanceof Collection<?> all) {
      return all.stream().toList();
    }
    return IntStream.range(0, Array.getLength(container))
        .mapToObj(index -> Array.get(container, index))
        .toList();
  }

  private @Nullable String compareInOrder(
      List<? extends @Nullable Object> elements, List<? extends @Nullable Object> copies) {
    if (elements.size() != copies.size()) {
      return " would have %s elements instead of %s".formatted(copies.size(), elements.size());
    }
    for (int index = 0; index < elements.size(); index++) {
      var difference = compare(elements.get(index), copies.get(index));
      if (difference != null) {
        return "[" + index + "]" + difference;
      }
    }
    return null;
  }

  private @Nullable String compareFields(Object value, Object copy) {
    for (var field : Shapes.fieldsOf(value.getClass())) {
      var difference = compareField(field, value, copy);
      if (difference != null) {
        return "." + field.getName() + difference;
      }
    }
    return null;
  }

  private @Nullable String compareField(Field field, Object value, Object copy) {
    try {
      return compare(field.get(value), field.get(copy));
    } catch (IllegalAccessException e) {
      return " cannot be checked, because its module does not open its package";
    }
  }
}
