package io.quorate.spring;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import java.lang.reflect.Type;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.std.FromStringDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.module.SimpleValueInstantiators;
import tools.jackson.databind.ser.std.ToStringSerializerBase;

/// Converts values with Jackson 3, in the same JSON format as [Jackson2].
@SuppressWarnings("serial")
final class Jackson3 implements Json {
  private final ObjectMapper mapper =
      JsonMapper.builder()
          .findAndAddModules()
          .addModule(module())
          .changeDefaultVisibility(each ->
              each.withFieldVisibility(Visibility.ANY)
                  .withGetterVisibility(Visibility.NONE)
                  .withIsGetterVisibility(Visibility.NONE)
                  .withSetterVisibility(Visibility.NONE))
          .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
          .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
          .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
          .build();

  private static SimpleModule module() {
    var module = new SimpleModule().addAbstractTypeMapping(Set.class, LinkedHashSet.class);
    module.addSerializer(Date.class, new DateWriter());
    Dates.CLASSES.forEach(type -> addDateReader(module, type));
    SpringData.INTERFACES.forEach(type -> module.setMixInAnnotation(type, WithClassName.class));
    SpringData.IMPLEMENTATIONS.forEach(module::registerSubtypes);
    return module.setValueInstantiators(new Allocators());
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
    public ValueInstantiator modifyValueInstantiator(
        DeserializationConfig config, BeanDescription.Supplier bean, ValueInstantiator found) {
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
        public ValueInstantiator createContextual(
            DeserializationContext context, BeanDescription.Supplier described) {
          return this;
        }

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
    return mapper.writerFor(mapper.constructType(type)).writeValueAsBytes(value);
  }

  @Override
  public @Nullable Object read(byte[] bytes, int offset, Type type) {
    return mapper.readValue(bytes, offset, bytes.length - offset, mapper.constructType(type));
  }
}
