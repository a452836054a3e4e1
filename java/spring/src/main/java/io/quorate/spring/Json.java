package io.quorate.spring;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ClassUtils;

/// Converts the fields of values with Jackson 2 or 3. It has a mapper of its own, because the
/// mapper of the application may leave out fields, or accept class names in its input. Getters and
/// setters are not used, because they may sort, copy or load what the fields hold.
interface Json {
  /// Creates the objects for which Jackson finds no constructor. It then sets all their fields.
  SpringObjenesis ALLOCATOR = new SpringObjenesis();

  /// The annotation that the [SpringData#INTERFACES] get.
  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  interface WithClassName {}

  byte[] write(Object value, Type type);

  @Nullable Object read(byte[] bytes, int offset, Type type);

  static boolean mayAllocate(Class<?> type) {
    return !Shapes.isOfJdk(type) && !Modifier.isAbstract(type.getModifiers());
  }

  /// Uses the newest Jackson that the application has.
  static Json find() {
    var loader = Json.class.getClassLoader();
    if (ClassUtils.isPresent("tools.jackson.databind.json.JsonMapper", loader)) {
      return new Jackson3();
    } else if (ClassUtils.isPresent("com.fasterxml.jackson.databind.json.JsonMapper", loader)) {
      return new Jackson2();
    }
    throw new IllegalStateException(
        "a shared cache needs Jackson for its values: add the dependency spring-boot-starter-json,"
            + " or define a bean of the type CacheCodecs");
  }
}
