package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.math.BigDecimal;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.Period;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.core.ResolvableType;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Sort;
import org.springframework.util.ClassUtils;

/// How keys and values of Spring's caches are stored.
@SuppressWarnings("JavaUtilDate")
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
            ? Stream.of(new Jackson2())
            : Stream.empty());
  }

  record Holder(Object content) {}

  @ParameterizedTest
  @MethodSource("libraries")
  void valueThatCanBeReadOnlyOnceIsRefusedUntouched(Json json) {
    var iterator = List.of("a").iterator();
    var stream = Stream.of("a");
    Iterable<String> iterable = () -> iterator;
    for (var part : List.of(iterator, stream, iterable)) {
      for (var value :
          List.of(
              part,
              new Holder(part),
              List.of(part),
              Map.entry("key", part),
              new AtomicReference<>(part))) {
        var type = ResolvableType.forClass(value.getClass());
        assertThatThrownBy(() -> values(json, type).encode(new TypedValue(value, type)))
            .hasMessageContaining("can be read only once");
      }
    }
    assertThat(iterator.hasNext()).isTrue();
    assertThat(stream.toList()).containsExactly("a");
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

  /// Has no constructor that Jackson can use, like a data class of Kotlin.
  static final class Money {
    final long cents;
    final Date day;

    private Money(String amount, long millis) {
      cents = Long.parseLong(amount);
      day = new java.sql.Date(millis);
    }
  }

  @ParameterizedTest
  @MethodSource("libraries")
  void pagesDatesAndClassesWithoutACreatorReturnEqual(Json json) {
    var items = List.of(new Item("tea", BigDecimal.ONE));
    var request = PageRequest.of(2, 1, Sort.by(Sort.Order.desc("name").ignoreCase()));
    var page = ResolvableType.forClassWithGenerics(Page.class, Item.class);
    Map.<Object, ResolvableType>of(
            new PageImpl<>(items, request, 41),
            page,
            new PageImpl<>(items),
            page,
            Page.empty(),
            page,
            Timestamp.valueOf("1969-03-01 10:00:00.123456789"),
            ResolvableType.forClass(Date.class),
            new Money("320", 5),
            ResolvableType.forClass(Money.class))
        .forEach((value, type) -> {
          var values = values(json, type);
          assertThat(values.decode(values.encode(new SimpleValueWrapper(value))).get())
              .hasSameClassAs(value)
              .usingRecursiveComparison()
              .isEqualTo(value);
        });
  }

  /// Each list has keys that are equal to each other, and to no key of another list.
  @Test
  void everydayKeysShareATextExactlyIfTheyAreEqual() {
    var groups =
        List.<List<?>>of(
            List.of(new Date(1_000), new java.sql.Date(1_000), new Timestamp(1_000)),
            List.of(Timestamp.from(Instant.ofEpochSecond(1, 1))),
            List.of(Instant.ofEpochSecond(1)),
            List.of(new LinkedHashSet<>(List.of(2L, 1L)), new TreeSet<>(List.of(1L, 2L))),
            List.of(Set.of(1, 2)),
            List.of(Set.of("1", "2")),
            List.of(Set.of("1\"],[java.lang.String:\"2")),
            List.of(List.of(1L, 2L)),
            List.of(Set.of()),
            List.of(Map.of()),
            List.of(Optional.empty()),
            List.of(Optional.of(Optional.empty())),
            List.of(Optional.of("tea")),
            List.of("tea"),
            List.of(KeyTexts.of(Optional.of("tea"))),
            List.of(Optional.of(ChronoUnit.DAYS)),
            List.of(Optional.of(TimeUnit.DAYS)),
            List.of(Map.of("a", 1, "b", 2), new TreeMap<>(Map.of("a", 1, "b", 2)).descendingMap()),
            List.of(Map.of("a", 2, "b", 1)),
            List.of(Duration.ofDays(1), Duration.ofHours(24)),
            List.of(Period.ofDays(1)),
            List.of(ZoneId.of("Europe/Oslo")),
            List.of(URI.create("http://shop/a%2f"), URI.create("HTTP://SHOP/a%2F")),
            List.of(URI.create("http://shop/A%2f")),
            List.of(PageRequest.of(0, 20), PageRequest.ofSize(20)),
            List.of(PageRequest.of(1, 20)),
            List.of(PageRequest.of(0, 20, Sort.by("name"))),
            List.of(Pageable.unpaged()),
            List.of(Sort.by("name"), Sort.by(Sort.Order.asc("name"))),
            List.of(Sort.by("name").descending()),
            List.of(Sort.by(Sort.Order.asc("name").ignoreCase())),
            List.of(new SimpleKey(7, Pageable.unpaged())),
            List.of(new SimpleKey("7", Pageable.unpaged())));

    var texts = groups.stream().map(each -> each.stream().map(KeyTexts::of).distinct().toList());

    assertThat(texts).allMatch(each -> each.size() == 1).doesNotHaveDuplicates();
  }

  /// The compiler of Kotlin gives `data class Query(val name: String)` these members.
  @Test
  void dataClassOfKotlinIsAKeyByItsComponents(@TempDir Path folder) throws Exception {
    var file = folder.resolve("Query.java");
    Files.writeString(
        file,
        """
        package kotlin;
        import java.lang.annotation.*;
        @Retention(RetentionPolicy.RUNTIME) @interface Metadata {}
        @Metadata public final class Query {
          private final String name;
          private final Object fieldOfTheBody = new Object();
          public Query(String name) { this.name = name; }
          public String component1() { return name; }
          public Query copy(String name) { return new Query(name); }
        }\
        """);
    var compiler = ToolProvider.getSystemJavaCompiler();
    assertThat(compiler.run(null, null, null, "-d", folder.toString(), file.toString())).isZero();
    try (var loader = new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
      var key = loader.loadClass("kotlin.Query").getConstructor(String.class).newInstance("tea");
      assertThat(KeyTexts.of(key)).isEqualTo("[kotlin.Query:[java.lang.String:\"tea\"]]");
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
