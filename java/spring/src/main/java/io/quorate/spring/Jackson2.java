package io.quorate.spring;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.module.SimpleValueInstantiators;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializerBase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Converts values with Jackson 2. Unknown JSON fields are ignored, because a class may have an
/// annotated getter without a matching field. Sets keep their order.
@SuppressWarnings("serial")
final class Jackson2 implements Json {
  private final ObjectMapper mapper =
      JsonMapper.builder()
          .findAndAddModules()
          .addModule(module())
          .visibility(PropertyAccessor.FIELD, Visibility.ANY)
          .visibility(PropertyAccessor.GETTER, Visibility.NONE)
          .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
          .visibility(PropertyAccessor.SETTER, Visibility.NONE)
          .disable(
              DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
              DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
          .disable(
              SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
              SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
          .build();

  private static SimpleModule module() {
    var module = new SimpleModule().addAbstractTypeMapping(Set.class, LinkedHashSet.class);
    module.addSerializer(Date.class, new DateWriter());
    Dates.CLASSES.forEach(type -> addDateReader(module, type));
    SpringData.INTERFACES.forEach(type -> module.setMixInAnnotation(type, WithClassName.class));
    SpringData.IMPLEMENTATIONS.forEach(module::registerSubtypes);
    module.setValueInstantiators(new Allocators());
    return module;
  }

  private static final class DateWriter extends ToStringSerializerBase {
    DateWriter() {
      super(Date.class);
    }

    @Override
    public String valueToString(Object date) {
      return Dates.write((Date) date);
    }
  }

  private static <T> void addDateReader(SimpleModule module, Class<T> type) {
    module.addDeserializer(
        type,
        new FromStringDeserializer<T>(type) {
          @Override
          protected T _deserialize(String text, DeserializationContext context) {
            return type.cast(Dates.read(text));
          }
        });
  }

  private static final class Allocators extends SimpleValueInstantiators {
    @Override
    public ValueInstantiator findValueInstantiator(
        DeserializationConfig config, BeanDescription bean, ValueInstantiator found) {
      var type = bean.getBeanClass();
      boolean hasCreator =
          found.canCreateUsingDefault()
              || found.canCreateFromObjectWith()
              || found.canCreateUsingDelegate();
      if (hasCreator || !Json.mayAllocate(type)) {
        return found;
      }
      return new ValueInstantiator.Delegating(found) {
        @Override
        public boolean canCreateUsingDefault() {
          return true;
        }

        @Override
        public boolean canInstantiate() {
          return true;
        }

        @Override
        public Object createUsingDefault(DeserializationContext context) {
          return ALLOCATOR.newInstance(type);
        }
      };
    }
  }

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
