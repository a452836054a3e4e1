package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/// How keys and values of Spring's caches are stored.
class CacheFormatsTest {
  record Item(String name, BigDecimal price) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Discount.class))
  interface Offer {}

  record Discount(int percent) implements Offer {}

  /// Returns an adapter for each version of Jackson on the class path.
  static Stream<Json> libraries() {
    return Stream.concat(
        Stream.of(Json.find()),
        ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", null)
            ? Stream.of(new Json.Jackson2())
            : Stream.empty());
  }

  private static JsonValues values(Json json, ResolvableType... types) {
    var declared = new TreeMap<String, ResolvableType>();
    Stream.of(types).forEach(each -> declared.put(each.toString(), each));
    return new JsonValues("items", declared, json);
  }

  private static ResolvableType listOf(Class<?> element) {
    return ResolvableType.forClassWithGenerics(List.class, element);
  }

  @ParameterizedTest
  @MethodSource("libraries")
  void valuesReturnWithTheirTypes(Json json) {
    var item = new Item("tea", new BigDecimal("3.20"));
    var byName =
        ResolvableType.forClassWithGenerics(
            Map.class, ResolvableType.forClass(Long.class), listOf(Item.class));
    var values = values(json, ResolvableType.forClass(Item.class), listOf(Item.class), byName);
    for (var each :
        List.of(item, List.of(item), Map.of(1L, List.of(item)), 7L, 7, "a\nb", new byte[] {1})) {
      assertThat(values.decode(values.encode(new SimpleValueWrapper(each))).get()).isEqualTo(each);
    }
  }

  @ParameterizedTest
  @MethodSource("libraries")
  void valueThatWouldChangeItsClassIsRefused(Json json) {
    var item = new Item("tea", BigDecimal.ONE);
    var values = values(json, ResolvableType.forClass(Object.class));
    for (var each : List.of(item, List.of(item), Map.of("a", List.of(item)), List.of(7L))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> values.encode(new SimpleValueWrapper(each)))
          .withMessageContaining("another class");
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            values(json, listOf(Item.class), listOf(Long.class))
                .encode(new SimpleValueWrapper(List.of())))
        .withMessageContaining("a cache of its own");
  }

  @ParameterizedTest
  @MethodSource("libraries")
  void annotatedSubclassReturnsAsItself(Json json) {
    var values = values(json, ResolvableType.forClass(Offer.class), listOf(Offer.class));
    for (var each : List.of(new Discount(5), List.of(new Discount(5)))) {
      assertThat(values.decode(values.encode(new SimpleValueWrapper(each))).get()).isEqualTo(each);
    }
  }

  @Test
  void differentKeysHaveDifferentTexts() {
    assertThat(
            Stream.of(
                    "tea",
                    7L,
                    DayOfWeek.MONDAY,
                    SimpleKey.EMPTY,
                    "[]",
                    new SimpleKey("a\",\"b", "c"),
                    new SimpleKey("a", "b", "c"),
                    Arrays.asList("null", null),
                    new int[] {1, 2},
                    new Item("tea", BigDecimal.ONE))
                .map(KeyTexts::of))
        .containsExactly(
            "tea",
            "7",
            "MONDAY",
            "[]",
            "\"[]\"",
            "[\"a\\\",\\\"b\",\"c\"]",
            "[\"a\",\"b\",\"c\"]",
            "[\"null\",null]",
            "[\"1\",\"2\"]",
            "[\"io.quorate.spring.CacheFormatsTest$Item\",\"tea\",\"1\"]");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> KeyTexts.of(new Object()))
        .withMessageContaining("#product.id");
  }
}
