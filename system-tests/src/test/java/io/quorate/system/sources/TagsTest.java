package io.quorate.system.sources;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.Built;
import io.quorate.system.Programs;
import io.quorate.system.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Checks that some command runs each test with all its variants.
class TagsTest {
  /// The tags of system tests that a part of the same name runs with all their variants.
  private static final List<String> PARTS =
      List.of(
          Suite.DATA,
          Suite.FAULTS,
          Suite.JUDGE,
          Suite.UPGRADE,
          Suite.MANUAL,
          Suite.SOAK,
          Programs.TAG,
          Suite.ZOOKEEPER,
          Suite.DEPLOYMENT);

  private static final List<String> OF_THE_SIMULATOR = List.of("sweeps", "mutants");

  private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\((.*)\\)");
  private static final Pattern TAG_AROUND_TESTS =
      Pattern.compile("@(Before|After)\\w+\\s+@Tag|@Tag\\(.*\\)\\s+@(Before|After)");
  private static final Pattern VARIES =
      Pattern.compile("(Suite|Variants)\\.(isFull|PROTOCOLS|protocols)\\b");

  private static final Map<Path, String> SOURCES = new TreeMap<>();

  @BeforeAll
  static void read() throws IOException {
    for (var file : Sources.matching(Built.ROOT, ".*/src/test/java/.*(Test|IT|Suite)\\.java")) {
      SOURCES.put(Built.ROOT.relativize(file), Files.readString(file));
    }
    assertThat(SOURCES).hasSizeGreaterThan(300);
  }

  /// A constant of `Suite` has the name of its tag.
  private static List<String> tagsOf(String source) {
    return TAG.matcher(source)
        .results()
        .map(tag -> tag.group(1).replace("Programs.TAG", Programs.TAG))
        .map(tag -> tag.replace("Variants.TAG", Suite.VARIANTS))
        .map(tag -> tag.replaceAll("Suite\\.|\"", "").toLowerCase(Locale.ROOT))
        .toList();
  }

  /// JUnit ignores a tag on a setup or teardown method, so the part of the CI checks that selects
  /// the tag would silently lack the test.
  @Test
  void noTagIsAtAMethodThatRunsAroundTests() {
    SOURCES.forEach((file, source) ->
        assertThat(TAG_AROUND_TESTS.matcher(source).find()).as("%s", file).isFalse());
  }

  /// A part of the CI checks runs either unit tests or system tests, and some parts run only those
  /// of a few modules. A part would not find other tests with its tag.
  @Test
  void eachTagIsAtATestThatItsPartFinds() {
    SOURCES.forEach((file, source) -> {
      var name = file.toString();
      var allowed = new ArrayList<>(List.of(Suite.VARIANTS));
      if (name.endsWith("IT.java")) {
        allowed.addAll(PARTS);
        allowed.addAll(List.of(Suite.SMOKE, Suite.DOOR, Suite.LINT, Suite.TIMING));
        allowed.addAll(List.of(Suite.SAFETY, Suite.LONG));
      } else {
        allowed.add("slow");
      }
      if (name.matches("simulation/.*Test.java") && tagsOf(source).contains("slow")) {
        allowed.addAll(OF_THE_SIMULATOR);
      }
      assertThat(tagsOf(source)).as("%s", file).isSubsetOf(allowed);
    });
  }

  @Test
  void fullRunSelectsEachTestThatHasVariants() {
    var selected = new ArrayList<>(PARTS);
    selected.addAll(OF_THE_SIMULATOR);
    selected.add(Suite.VARIANTS);
    SOURCES.forEach((file, source) -> {
      if (VARIES.matcher(source).find()) {
        assertThat(tagsOf(source)).as("%s", file).containsAnyElementsOf(selected);
      }
    });
  }

  /// The part `system` runs all other system tests, so a tag without a part would hide its tests.
  @Test
  void eachTagThatThePartSystemLeavesOutHasAPart() throws IOException {
    var script = Files.readString(Built.ROOT.resolve(".ci/parts"));

    assertThat(script).contains("own_part='%s'".formatted(String.join(" | ", PARTS)));
    for (var tag : PARTS) {
      assertThat(script).containsPattern("(?m)^\\w+_parts=.* %s[ \"]".formatted(tag));
    }
  }
}
