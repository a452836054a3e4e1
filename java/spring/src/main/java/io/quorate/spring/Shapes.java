package io.quorate.spring;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.DigestUtils;
import org.springframework.util.ObjectUtils;

/// The *shape* of a type: the fields and Jackson's annotations of all classes that its values can
/// contain. Two versions of an application read the same JSON alike if the shapes are equal.
final class Shapes {
  /// Tells these values from those of version 0.9.0, whose JSON has properties instead of fields.
  private static final String FORMAT = "fields\n";

  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          var fields = new ArrayList<Field>();
          for (var each = type; each != null && !isOfJdk(each); each = each.getSuperclass()) {
            fields.addAll(stateOf(each));
          }
          fields.forEach(Field::trySetAccessible);
          return List.copyOf(fields);
        }
      };

  private final Set<Type> seen = new HashSet<>();

  /// The lines that describe the shape: classes, fields and annotations. They are sorted, because
  /// reflection promises no order.
  private final SortedSet<String> facts = new TreeSet<>();

  private Shapes() {}

  /// Returns a hash of a type's shape, which consists of the fields and Jackson annotations of all
  /// classes that its values can contain. The result is empty if the type uses only classes of the
  /// JDK.
  static String fingerprintOf(Type type) {
    var shapes = new Shapes();
    shapes.visit(type);
    var text = (FORMAT + String.join("\n", shapes.facts)).getBytes(StandardCharsets.UTF_8);
    return shapes.facts.isEmpty() ? "" : DigestUtils.md5DigestAsHex(text).substring(0, 16);
  }

  static boolean isOfJdk(Class<?> type) {
    var loader = type.getClassLoader();
    return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
  }

  /// The fields of an object, without those that classes of the JDK declare.
  static List<Field> fieldsOf(Class<?> type) {
    return FIELDS.get(type);
  }

  /// Whether an object has fields that [#fieldsOf] leaves out.
  static boolean inheritsJdkState(Class<?> type) {
    var parent = type.getSuperclass();
    return parent != null
        && ((isOfJdk(parent) && !stateOf(parent).isEmpty()) || inheritsJdkState(parent));
  }

  private static List<Field> stateOf(Class<?> type) {
    return Stream.of(type.getDeclaredFields())
        .filter(field -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic())
        .toList();
  }

  private void visit(Type type) {
    if (!seen.add(type)) {
      return;
    }
    if (type instanceof ParameterizedType generic) {
      visit(generic.getRawType());
      visitAll(generic.getActualTypeArguments());
    } else if (type instanceof GenericArrayType array) {
      visit(array.getGenericComponentType());
    } else if (type instanceof WildcardType wildcard) {
      visitAll(wildcard.getUpperBounds());
    } else if (type instanceof TypeVariable<?> variable) {
      visitAll(variable.getBounds());
    } else if (type instanceof Class<?> array && array.isArray()) {
      visit(array.getComponentType());
    } else if (type instanceof Class<?> plain && !isOfJdk(plain)) {
      try {
        visitClass(plain);
      } catch (LinkageError | TypeNotPresentException e) {
        // A library's class may refer to an optional dependency that is missing, so the rest of
        // that class is skipped.
      }
    }
  }

  private void visitAll(Type[] types) {
    Stream.of(types).forEach(this::visit);
  }

  private void visitClass(Class<?> type) {
    var name = type.getName();
    addAnnotations(name, type);
    for (var field : type.getDeclaredFields()) {
      addAnnotations(name + "." + field.getName(), field);
    }
    if (type.isEnum()) {
      // The order of the constants is a part of the shape, because Jackson may write a constant as
      // its ordinal.
      facts.add(
          name + Stream.of(type.getEnumConstants()).map(each -> ((Enum<?>) each).name()).toList());
    } else {
      facts.add(name);
      for (var field : stateOf(type)) {
        facts.add(name + "." + field.getName() + ": " + field.getGenericType().getTypeName());
        visit(field.getGenericType());
      }
    }
    Stream.of(type.getDeclaredMethods()).forEach(each -> visitExecutable(name, each));
    Stream.of(type.getDeclaredConstructors()).forEach(each -> visitExecutable(name, each));
    Stream.ofNullable(type.getGenericSuperclass()).forEach(this::visit);
    visitAll(type.getGenericInterfaces());
    SpringData.IMPLEMENTATIONS.stream().filter(type::isAssignableFrom).forEach(this::visit);
    Stream.<Type[]>ofNullable(type.getPermittedSubclasses()).forEach(this::visitAll);
  }

  private void visitExecutable(String owner, Executable executable) {
    var name = owner + "." + executable.getName();
    addAnnotations(name, executable);
    var parameters = executable.getParameters();
    for (int index = 0; index < parameters.length; index++) {
      addAnnotations(name + "#" + index, parameters[index]);
    }
  }

  private void addAnnotations(String place, AnnotatedElement element) {
    for (var annotation : element.getDeclaredAnnotations()) {
      if (annotation.annotationType().getName().contains(".jackson.")) {
        facts.add(place + " " + describe(annotation));
      }
    }
  }

  /// Returns the text of an annotation or of one of its values, for the shape. It also adds the
  /// classes that the annotation names, such as subtypes, to the shape.
  private String describe(Object value) {
    if (value instanceof Annotation annotation) {
      var attributes = new TreeMap<String, String>();
      AnnotationUtils.getAnnotationAttributes(annotation)
          .forEach((name, each) -> attributes.put(name, describe(each)));
      return "@" + annotation.annotationType().getSimpleName() + attributes;
    } else if (value instanceof Class<?> type) {
      visit(type);
      return type.getName();
    } else if (value.getClass().isArray()) {
      return Stream.of(ObjectUtils.toObjectArray(value)).map(this::describe).toList().toString();
    }
    return value.toString();
  }
}
