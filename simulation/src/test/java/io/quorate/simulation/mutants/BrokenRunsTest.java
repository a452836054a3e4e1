package io.quorate.simulation.mutants;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulation.lab.Lab;
import io.quorate.simulation.lab.Scene;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The lab ships the runs of a few mutants as JSON. They must be what the mutants do today.
/// `-Dlab.rewrite=true` records them again.
@Tag("slow")
class BrokenRunsTest {
  private static final Path FOLDER =
      MutantTest.ROOT.resolve("cli/src/main/resources/io/quorate/cli/lab/broken");

  /// A patch that removes a node's own check of the order of leaders. That check would stop the
  /// node before the lab can show the harm of a bug.
  private static final Mutant.Patch UNCHECKED =
      new Mutant.Patch(
          "core/replica/src/main/java/io/quorate/replica/Participation.java",
          "checkOrder(now);",
          "");

  private static List<Scene> scenes() {
    return Stream.of(Scene.values()).filter(scene -> scene.rule().isPresent()).toList();
  }

  @ParameterizedTest
  @MethodSource("scenes")
  void shippedRunIsThatOfItsMutant(Scene scene) throws Exception {
    var recorded = json(runMutant(scene), true) + "\n";
    var file = FOLDER.resolve(scene.id() + ".json");
    if (Boolean.getBoolean("lab.rewrite")) {
      Files.writeString(file, recorded);
    }
    assertThat(Files.readString(file).equals(recorded))
        .as("%s is outdated: run this test with -Dtest.jvm=-Dlab.rewrite=true", file.normalize())
        .isTrue();
  }

  /// @return a `Recording` of the mutant's class loader
  private static Object runMutant(Scene scene) throws IOException, ReflectiveOperationException {
    var id = scene.rule().orElseThrow().mutant();
    var mutant = Mutant.all().stream().filter(each -> each.id().equals(id)).findAny().orElseThrow();
    var loader =
        new MutantLoader(
            MutantTest.ROOT, new MutantCompiler(MutantTest.ROOT).compile(mutant.with(UNCHECKED)));
    var scenes = loader.loadClass(Scene.class.getName());
    return loader
        .loadClass(Lab.class.getName())
        .getMethod("runUnchecked", scenes)
        .invoke(null, scenes.getField(scene.name()).get(null));
  }

  /// @param isSpread whether each field, and each element of a list in it, gets a line
  private static String json(Object value, boolean isSpread) throws ReflectiveOperationException {
    var parts = new ArrayList<String>();
    var line = isSpread ? "\n" : "";
    return switch (value) {
      case Record record -> {
        for (var field : record.getClass().getRecordComponents()) {
          var content = json(field.getAccessor().invoke(record), isSpread);
          parts.add("\"%s\":%s".formatted(field.getName(), content));
        }
        yield parts.stream().collect(joining("," + line, "{", "}"));
      }
      case List<?> list -> {
        for (var element : list) {
          parts.add(line + json(element, false));
        }
        yield parts.stream().collect(joining(",", "[", "]"));
      }
      case Number _, Boolean _ -> value.toString();
      default -> '"' + value.toString().replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    };
  }
}
