package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.core.ResolvableType;

/// Generates random classes with nested fields, compiles two versions of each, and caches a value
/// of each class.
@Tag("slow")
class ValueShapesTest {
  private static final int SHAPES = 120;

  /// A type, and an expression for one of its values.
  private record Sample(String type, String value) {}

  private static final List<Sample> SOUND =
      List.of(
          new Sample("Integer", "7"),
          new Sample("Long", "1L << 60"),
          new Sample("String", "\"a\\nb\""),
          new Sample("String", "null"),
          new Sample("Double", "0.1"),
          new Sample("int[]", "new int[] {3, 1}"),
          new Sample("java.math.BigDecimal", "new java.math.BigDecimal(\"3.20\")"),
          new Sample("java.time.Instant", "java.time.Instant.ofEpochSecond(5, 1)"),
          new Sample("java.time.DayOfWeek", "java.time.DayOfWeek.FRIDAY"),
          new Sample("Date", "new Date(5)"),
          new Sample("Date", "java.sql.Timestamp.valueOf(\"2026-03-01 10:00:00.123456\")"),
          new Sample("Object", "\"text\""),
          new Sample("Set<String>", "new TreeSet<>(List.of(\"Chile\", \"Austria\", \"Egypt\"))"),
          new Sample("Set<Integer>", "new LinkedHashSet<>(List.of(3, 1, 2))"),
          new Sample("HashSet<Integer>", "sparse()"));

  /// Sample values that a round trip through JSON changes.
  private static final List<Sample> LOSSY =
      List.of(
          new Sample("Object", "7L"),
          new Sample("Number", "0.5f"),
          new Sample("Base", "new Derived()"),
          new Sample("Collection<Integer>", "Set.of(1)"),
          new Sample("HashSet<Integer>", "new LinkedHashSet<>(List.of(3, 1, 2))"),
          new Sample("SortedSet<String>", "reversed()"));

  private static final String COMMON =
      """
      import java.util.*;
      public class Shapes {
        public static class Base { public int base = 1; }
        public static class Derived extends Base { public int more = 2; }
        static HashSet<Integer> sparse() {
          var set = new HashSet<Integer>(1024); set.addAll(List.of(1, 16, 200)); return set;
        }
        static SortedSet<String> reversed() {
          var set = new TreeSet<String>(Comparator.reverseOrder()); set.add("a"); return set;
        }
      """;

  /// One drawn class with its nested ones. One field of the innermost is the subject of the test.
  private static final class Shape {
    final List<String> declarations = new ArrayList<>();
    final Random random;
    final String name;
    final boolean isLossy;
    final String subject;

    Shape(int seed, String subject) {
      this.random = new Random(seed * 7919L);
      this.name = "S" + seed;
      this.isLossy = seed % 2 == 1;
      this.subject = subject;
      var value = nest(name, random.nextInt(4)).value;
      declarations.add("public static Object of%s() { return %s; }".formatted(name, value));
    }

    private Sample any(List<Sample> samples) {
      return samples.get(random.nextInt(samples.size()));
    }

    private Sample contain(Sample inner) {
      return switch (random.nextInt(4)) {
        case 0 ->
            new Sample(
                "List<" + inner.type + ">", "Collections.singletonList(" + inner.value + ")");
        case 1 ->
            new Sample(
                "Map<Long, " + inner.type + ">",
                "Collections.singletonMap(4L, " + inner.value + ")");
        default -> inner;
      };
    }

    private Sample nest(String type, int depth) {
      var other = contain(any(SOUND));
      if (depth > 0) {
        return declare(type, other, "", "inner", contain(nest(type + "x", depth - 1)));
      } else if (isLossy && random.nextInt(3) == 0) {
        var hiding = random.nextBoolean() ? "@" + JsonIgnore.class.getName() : "transient";
        return declare(type, other, hiding, subject, new Sample("boolean", "true"));
      }
      return declare(type, other, "", subject, contain(any(isLossy ? LOSSY : SOUND)));
    }

    private Sample declare(String type, Sample other, String modifier, String field, Sample held) {
      var fields = "%s other; public %s %s %s".formatted(other.type, modifier, held.type, field);
      if (modifier.isEmpty() && random.nextBoolean()) {
        declarations.add(
            "public record %s(%s) {}".formatted(type, fields.replace("; public", ",")));
      } else {
        declarations.add(
            """
            public static class %1$s {
              public %2$s;
              public %1$s() {}
              private %1$s(%3$s a, %4$s b) { other = a; %5$s = b; }
            }\
            """
                .formatted(type, fields, other.type, held.type, field));
      }
      return new Sample(type, "new %s(%s, %s)".formatted(type, other.value, held.value));
    }
  }

  private static Class<?> compile(Path directory, String subject) throws Exception {
    var source = new StringBuilder(COMMON);
    IntStream.range(0, SHAPES)
        .forEach(seed -> new Shape(seed, subject).declarations.forEach(source::append));
    var file = Files.createDirectories(directory).resolve("Shapes.java");
    Files.writeString(file, source + "}");
    var annotations = JsonIgnore.class.getProtectionDomain().getCodeSource().getLocation();
    var path = Path.of(annotations.toURI()).toString();
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-cp", path, file.toString()))
        .isZero();
    var loader = ValueShapesTest.class.getClassLoader();
    return new URLClassLoader(new URL[] {directory.toUri().toURL()}, loader).loadClass("Shapes");
  }

  private static JsonValues codecOf(Object value, Json json) {
    var type = ResolvableType.forClass(value.getClass());
    return new JsonValues("shapes", Map.of(type.toString(), type), json);
  }

  @Test
  void valueReturnsEqualOrIsRefusedAndAnotherVersionMisses(@TempDir Path folder) throws Exception {
    var first = compile(folder.resolve("first"), "amount");
    var renamed = compile(folder.resolve("renamed"), "gross");
    var unchanged =
        new URLClassLoader(
                new URL[] {folder.resolve("first").toUri().toURL()}, getClass().getClassLoader())
            .loadClass("Shapes");
    for (var json : CacheFormatsTest.libraries().toList()) {
      for (int seed = 0; seed < SHAPES; seed++) {
        var shape = new Shape(seed, "amount");
        var factory = "of" + shape.name;
        var value = first.getMethod(factory).invoke(null);
        var codec = codecOf(value, json);
        var wrapper = new SimpleValueWrapper(value);
        if (shape.isLossy) {
          assertThatThrownBy(() -> codec.encode(wrapper), "%s", shape.declarations)
              .isInstanceOf(IllegalArgumentException.class)
              .hasMessageContaining(".amount")
              .hasMessageContaining("CacheCodecs");
          continue;
        }
        var stored = codec.encode(wrapper);
        assertThat(codec.decode(stored).get())
            .as("%s", shape.declarations)
            .usingRecursiveComparison()
            .isEqualTo(value);
        var restarted = codecOf(unchanged.getMethod(factory).invoke(null), json);
        assertThat(restarted.decode(stored).get()).isNotNull();
        var next = codecOf(renamed.getMethod(factory).invoke(null), json);
        assertThatThrownBy(() -> next.decode(stored), "%s", shape.declarations)
            .hasMessageContaining("another version");
      }
    }
  }

  /// The compiler of Kotlin gives a `suspend` function this signature.
  @Test
  void suspendingFunctionHasTheTypeOfItsContinuation(@TempDir Path folder) throws Exception {
    var file = folder.resolve("Continuation.java");
    Files.writeString(
        file,
        """
        package kotlin.coroutines;
        public interface Continuation<T> {
          Object names(Continuation<? super java.util.List<String>> next);
        }\
        """);
    var compiler = ToolProvider.getSystemJavaCompiler();
    assertThat(compiler.run(null, null, null, "-d", folder.toString(), file.toString())).isZero();

    try (var loader = new URLClassLoader(new URL[] {folder.toUri().toURL()})) {
      var type = loader.loadClass("kotlin.coroutines.Continuation");
      assertThat(CachedTypes.cached(type, type.getMethod("names", type)))
          .hasToString("java.util.List<java.lang.String>");
    }
  }
}
