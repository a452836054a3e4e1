package io.quorate.spring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/// Converts values with Jackson 2 or 3. It has a mapper of its own, because the mapper of the
/// application may leave out fields, or accept class names in its input.
interface Json {
  byte[] write(Object value, Type type);

  @Nullable Object read(byte[] bytes, int offset, Type type);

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

  /// Converts values with Jackson 2. Unknown JSON fields are ignored, because a class may have a
  /// getter without a matching field. Sets keep their order.
  final class Jackson2 implements Json {
    private final com.fasterxml.jackson.databind.ObjectMapper mapper =
        com.fasterxml.jackson.databind.json.JsonMapper.builder()
            .findAndAddModules()
            .addModule(
                new com.fasterxml.jackson.databind.module.SimpleModule()
                    .addAbstractTypeMapping(Set.class, LinkedHashSet.class))
            .disable(
                com.fasterxml.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                com.fasterxml.jackson.databind.DeserializationFeature
                    .ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .disable(com.fasterxml.jackson.databind.SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .enable(com.fasterxml.jackson.databind.SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .build();

    @Override
    public byte[] write(Object value, Type type) {
      try {
        return mapper.writerFor(mapper.constructType(type)).writeValueAsBytes(value);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public @Nullable Object read(byte[] bytes, int offset, Type type) {
      try {
        return mapper.readValue(bytes, offset, bytes.length - offset, mapper.constructType(type));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /// Converts values with Jackson 3, in the same JSON format as [Jackson2].
  final class Jackson3 implements Json {
    private final tools.jackson.databind.ObjectMapper mapper =
        tools.jackson.databind.json.JsonMapper.builder()
            .findAndAddModules()
            .addModule(
                new tools.jackson.databind.module.SimpleModule()
                    .addAbstractTypeMapping(Set.class, LinkedHashSet.class))
            .disable(tools.jackson.databind.cfg.DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .enable(tools.jackson.databind.cfg.DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .build();

    @Override
    public byte[] write(Object value, Type type) {
      return mapper.writerFor(mapper.constructType(type)).writeValueAsBytes(value);
    }

    @Override
    public @Nullable Object read(byte[] bytes, int offset, Type type) {
      return mapper.readValue(bytes, offset, bytes.length - offset, mapper.constructType(type));
    }
  }
}
